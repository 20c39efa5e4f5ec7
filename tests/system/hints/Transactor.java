import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Transactor BOOTSTRAP: see test_transactions_after_reset.py. */
public class Transactor {
    public static void main(String[] arguments) throws Exception {
        Map<String, Object> configs = Map.of("bootstrap.servers", arguments[0], "transactional.id", "checkout");
        var producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        while (System.in.read() >= 0) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("audit", "pizza"));
            producer.send(new ProducerRecord<>("orders", "pizza"));
            producer.commitTransaction();
            System.out.println("committed");
        }
    }
}
