import java.io.File;
import java.io.FileReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;

/** GroupReader consumer|share|streams PROPERTIES TOPIC GROUP RECORD STOP: a member of such a group. tweets.py describes the two files. */
public final class GroupReader {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int RELEASE_EVERY = 50;  // a record at every so many offsets is released at its first delivery

    private final Properties properties = new Properties();
    private final String topic;
    private final String group;
    private final PrintWriter out;
    private final File stop;

    private GroupReader(String[] args) throws Exception {
        try (FileReader file = new FileReader(args[1])) {
            properties.load(file);
        }
        topic = args[2];
        group = args[3];
        out = new PrintWriter(args[4], StandardCharsets.UTF_8);
        stop = new File(args[5]);
    }

    public static void main(String[] args) throws Exception {
        GroupReader reader = new GroupReader(args);
        switch (args[0]) {
            case "consumer" -> reader.consume();
            case "share" -> reader.share();
            case "streams" -> reader.stream();
            default -> throw new IllegalArgumentException(args[0]);
        }
    }

    private synchronized void line(String text) {
        out.println(text);
        out.flush();
    }

    private void read(int partition, long offset, String key, String value) {
        line("record\t" + partition + "\t" + offset + "\t" + key + "\t" + value);
    }

    private void note(Object what) {
        line("note\t" + what.toString().replaceAll("\\s+", " "));
    }

    private final class Listener implements ConsumerRebalanceListener {
        private final Set<Integer> held = new TreeSet<>();

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            partitions.forEach(each -> held.add(each.partition()));
            tell();
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            partitions.forEach(each -> held.remove(each.partition()));
            tell();
        }

        private void tell() {
            line("assigned\t" + held.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
    }

    private void consume() {
        properties.putAll(Map.of("group.id", group, "group.protocol", "consumer", "auto.offset.reset", "earliest", "enable.auto.commit", "false"));
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic), new Listener());
            while (!stop.exists()) {
                ConsumerRecords<String, String> records = consumer.poll(POLL);
                if (records.isEmpty()) continue;
                records.forEach(each -> read(each.partition(), each.offset(), each.key(), each.value()));
                try {
                    consumer.commitSync();
                    line("committed");
                } catch (KafkaException error) {
                    note(error);
                }
            }
        }
    }

    private void share() {
        properties.putAll(Map.of("group.id", group, "share.acknowledgement.mode", "explicit"));
        try (KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (!stop.exists()) {
                ConsumerRecords<String, String> records = consumer.poll(POLL);
                if (records.isEmpty()) continue;
                for (ConsumerRecord<String, String> each : records) {
                    boolean releases = each.offset() % RELEASE_EVERY == 0 && each.deliveryCount().orElseThrow() == 1;
                    if (!releases) read(each.partition(), each.offset(), each.key(), each.value());
                    consumer.acknowledge(each, releases ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                }
                Map<TopicIdPartition, Optional<KafkaException>> results = consumer.commitSync();
                if (results.size() == records.partitions().size() && results.values().stream().allMatch(Optional::isEmpty)) {
                    line("committed");
                } else {
                    note(results);
                }
            }
        }
    }

    private void stream() throws InterruptedException {
        properties.putAll(Map.of("application.id", group, "group.protocol", "streams", "commit.interval.ms", "200", "state.dir", stop + ".state"));
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(topic, Consumed.with(Serdes.String(), Serdes.String())).process(() -> new ContextualProcessor<String, String, Void, Void>() {
            @Override
            public void process(Record<String, String> record) {
                RecordMetadata place = context().recordMetadata().orElseThrow();
                read(place.partition(), place.offset(), record.key(), record.value());
            }
        });
        try (KafkaStreams streams = new KafkaStreams(builder.build(), properties)) {
            streams.start();
            while (!stop.exists()) {
                if (streams.state() == KafkaStreams.State.ERROR) throw new IllegalStateException("the application has failed");
                Thread.sleep(POLL.toMillis());
            }
        }
    }
}
