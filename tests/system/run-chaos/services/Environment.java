import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** What the services read from their environment. With BUGGY set, each has its one bug. */
final class Environment {
    static final boolean BUGGY = System.getenv("BUGGY") != null;

    static String[] orders() throws IOException {
        return new String(System.in.readAllBytes()).split("\\s+");
    }

    static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(withServers(settings), new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        return new KafkaConsumer<>(withServers(settings), new StringDeserializer(), new StringDeserializer());
    }

    private static Map<String, Object> withServers(Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        return all;
    }
}
