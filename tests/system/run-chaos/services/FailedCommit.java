import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.errors.RebalanceInProgressException;

/** Puts orders into a search index, and commits after each poll. The bug: a failed commit ends it. */
public class FailedCommit {
    public static void main(String[] arguments) {
        try (var consumer = Environment.consumer(Map.of("group.id", "search", "auto.offset.reset", "earliest", "enable.auto.commit", false))) {
            consumer.subscribe(List.of("orders"));
            while (true) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println(record.value()));
                try {
                    consumer.commitSync();
                } catch (CommitFailedException | RebalanceInProgressException error) {
                    if (Environment.BUGGY) throw error;
                    System.err.println(error);
                }
            }
        }
    }
}
