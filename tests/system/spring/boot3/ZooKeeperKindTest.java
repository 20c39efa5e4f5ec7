package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.kafka.test.EmbeddedKafkaZKBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/** What tests for the ZooKeeper broker of Spring Kafka 3 take for granted. */
@EmbeddedKafka(kraft = false, count = 3, topics = "orders", adminTimeout = 60)
class ZooKeeperKindTest {
    @Test
    void idsHostAndListenerAreSprings(EmbeddedKafkaZKBroker broker) {
        assertThat(Inspect.nodes(broker)).containsExactly("0@localhost", "1@localhost", "2@localhost");
        assertThat(Inspect.config(broker, 0, "listeners")).startsWith("PLAINTEXT://localhost:");
        assertThat(broker.getBrokersAsString()).startsWith("127.0.0.1:");
    }

    @Test
    void aTopicIsAddedOnlyOnce(EmbeddedKafkaZKBroker broker) {
        assertThatIllegalArgumentException().isThrownBy(() -> broker.addTopics(new NewTopic("orders", 1, (short) 1)));
        assertThat(broker.addTopicsWithResults("orders").get("orders")).hasMessageContaining("TopicExistsException");
    }

    @Test
    void aBrokerStopsAndStarts(EmbeddedKafkaZKBroker broker) throws Exception {
        broker.bounce(broker.getBrokerAddress(1));
        await().untilAsserted(() -> assertThat(Inspect.nodes(broker)).containsExactly("0@localhost", "2@localhost"));
        broker.restart(1);
        await().untilAsserted(() -> assertThat(Inspect.nodes(broker)).hasSize(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTestChoosesThePort(boolean byListeners) throws IOException {
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        var broker = new EmbeddedKafkaZKBroker(1);
        if (byListeners) {
            broker.brokerProperty("listeners", "PLAINTEXT://localhost:" + port);
            broker.brokerProperty("port", port);
        } else {
            broker.kafkaPorts(port);
        }
        try {
            broker.afterPropertiesSet();
            assertThat(System.getProperty("spring.embedded.kafka.brokers")).isEqualTo("127.0.0.1:" + port);
            assertThat(Inspect.nodes(broker)).containsExactly("0@localhost");
        } finally {
            broker.destroy();
        }
        assertThat(System.getProperty("spring.embedded.kafka.brokers")).isNull();
    }
}
