package example;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/** What tests for Spring's own broker take for granted. run.sh adds it to examples/testing/spring. */
@EmbeddedKafka(brokerProperties = "listeners=EXTERNAL://localhost:0,CONTROLLER://localhost:0")
class KitTest {
    @Test
    void theBrokerIsNodeZeroOnLocalhost(EmbeddedKafkaBroker broker) {
        broker.addTopics(new NewTopic("placed", Map.of(0, List.of(0))));
        assertTrue(broker.getBrokersAsString().startsWith("localhost:"), broker.getBrokersAsString());
    }
}
