import java.io.FileReader;
import java.io.IOException;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;

/** Reads (number, word), repartitions by word, and writes (word, number) to "numbers" and (word, count) to "counts". */
public class Repartition {
    public static void main(String[] arguments) throws IOException {
        Properties properties = new Properties();
        try (FileReader file = new FileReader(arguments[0])) {
            properties.load(file);
        }
        var text = Serdes.String();
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> byWord = builder.stream("words", Consumed.with(text, text))
                .map((number, word) -> KeyValue.pair(word, number))
                .repartition(Repartitioned.with(text, text));
        byWord.to("numbers", Produced.with(text, text));
        byWord.groupByKey(Grouped.with(text, text)).count().toStream().mapValues(count -> count.toString())
                .to("counts", Produced.with(text, text));
        KafkaStreams streams = new KafkaStreams(builder.build(), properties);
        streams.setUncaughtExceptionHandler(error -> StreamThreadExceptionResponse.REPLACE_THREAD);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
