import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.TopicPartition;

/** Announces new orders. The bug: it keeps auto.offset.reset=latest, so it skips orders if it loses a partition before its first commit. */
public class StartAtTheEnd {
    public static void main(String[] arguments) {
        try (var consumer = Environment.consumer(Map.of("group.id", "announcements", "auto.offset.reset", Environment.BUGGY ? "latest" : "earliest"))) {
            consumer.subscribe(List.of("orders"), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}

                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
                    assigned.forEach(consumer::position);
                    if (!assigned.isEmpty()) System.out.println("ready");
                }
            });
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println(record.value()));
            }
        }
    }
}
