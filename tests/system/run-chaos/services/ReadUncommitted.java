import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Publishes each order in a transaction, and then audits the topic. The bug: the audit keeps Java's default, and reads aborted records, too. */
public class ReadUncommitted {
    public static void main(String[] arguments) throws Exception {
        var orders = List.of(Environment.orders());
        publish(orders);
        try (var consumer = Environment.consumer(Environment.BUGGY ? Map.of() : Map.of("isolation.level", "read_committed"))) {
            consumer.assign(consumer.partitionsFor("orders").stream().map(info -> new TopicPartition("orders", info.partition())).toList());
            consumer.seekToBeginning(consumer.assignment());
            var missing = new HashSet<>(orders);
            while (!missing.isEmpty()) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    System.out.println(record.value());
                    missing.remove(record.value());
                }
            }
        }
    }

    private static void publish(List<String> orders) {
        var producer = newProducer();
        for (String order : orders) {
            while (true) {
                try {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>("orders", order, order));
                    producer.commitTransaction();
                    break;
                } catch (TimeoutException error) {
                    throw error; // The transaction may have been committed.
                } catch (KafkaException error) {
                    System.err.println(error);
                    producer.close(Duration.ZERO);
                    producer = newProducer();
                }
            }
        }
        producer.close();
    }

    private static KafkaProducer<String, String> newProducer() {
        var producer = Environment.producer(Map.of("transactional.id", "shop"));
        producer.initTransactions();
        return producer;
    }
}
