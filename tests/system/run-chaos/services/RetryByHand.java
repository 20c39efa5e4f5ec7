import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Publishes orders. The bug: it retries by hand, so the broker cannot tell a retry from a new order. */
public class RetryByHand {
    public static void main(String[] arguments) throws Exception {
        try (var producer = Environment.producer(Environment.BUGGY ? Map.of("retries", 0) : Map.of())) {
            for (String order : Environment.orders()) {
                while (true) {
                    try {
                        producer.send(new ProducerRecord<>("orders", order)).get();
                        break;
                    } catch (ExecutionException error) {
                        if (!Environment.BUGGY) throw error;
                        Thread.sleep(100);
                    }
                }
            }
        }
    }
}
