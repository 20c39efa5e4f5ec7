import io.odradek.Broker;
import java.util.Arrays;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** How long a broker with one topic takes to serve inside a running JVM: Odradek and Spring's own, in turns. */
public class StartTimes {
    static final int ROUNDS = 7;
    static final long LIMIT_MS = 300;

    public static void main(String[] arguments) {
        long[] ours = new long[ROUNDS];
        long[] springs = new long[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            long start = System.nanoTime();
            Broker broker = Broker.builder().topics("orders:2").start();
            ours[round] = (System.nanoTime() - start) / 1_000_000;
            broker.close();

            start = System.nanoTime();
            EmbeddedKafkaKraftBroker embedded = new EmbeddedKafkaKraftBroker(1, 2, "orders");
            embedded.afterPropertiesSet();
            springs[round] = (System.nanoTime() - start) / 1_000_000;
            embedded.destroy();
        }
        System.out.println("Odradek, ms: " + Arrays.toString(ours) + "\nSpring's, ms: " + Arrays.toString(springs));
        Arrays.sort(ours);
        System.exit(ours[ROUNDS / 2] <= LIMIT_MS ? 0 : 1);
    }
}
