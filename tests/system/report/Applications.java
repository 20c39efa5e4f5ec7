import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Applications on the topic orders of $ODRADEK_BOOTSTRAP. Each name is a client id, and a group or a transactional id. */
public class Applications {
    static Map<String, Object> config(String name, Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.put("bootstrap.servers", System.getenv("ODRADEK_BOOTSTRAP"));
        config.put("client.id", name);
        return config;
    }

    static KafkaProducer<String, String> producer(String name, Map<String, Object> more) {
        return new KafkaProducer<>(config(name, more), new StringSerializer(), new StringSerializer());
    }

    static void send(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.send(new ProducerRecord<>("orders", value)).get();
    }

    /** Commits the offset of each record plus {@code added}, up to the record "last". */
    static void consume(String name, int added) {
        Map<String, Object> more = Map.of("group.id", name, "auto.offset.reset", "earliest", "enable.auto.commit", false, "group.protocol", "consumer");
        try (var consumer = new KafkaConsumer<>(config(name, more), new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            while (true) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                    consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(record.offset() + added)));
                    if (record.value().equals("last")) return;
                }
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        try (var producer = producer("idempotent", Map.of())) {
            send(producer, "tea");
        }
        try (var producer = producer("not_idempotent", Map.of("enable.idempotence", false))) {
            send(producer, "coffee");
        }
        var transactional = producer("never_commits", Map.of("transactional.id", "never_commits"));
        transactional.initTransactions();
        transactional.beginTransaction();
        send(transactional, "last");
        transactional.commitTransaction();
        consume("commits_right", 1);
        consume("commits_too_low", 0);
        transactional.beginTransaction();
        send(transactional, "open");
        Runtime.getRuntime().halt(0);
    }
}
