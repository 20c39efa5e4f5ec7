package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.odradek.Cluster;
import io.odradek.Odradek;
import io.odradek.junit.OdradekTest;
import io.odradek.spring.EmbeddedOdradek;
import io.odradek.spring.EmbeddedOdradek.Cleanup;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** The attributes of {@code @EmbeddedOdradek}, with and without a Spring context. */
class AttributesTest {
    static List<String> attributesOf(Class<?> annotation) {
        return Stream.of(annotation.getDeclaredMethods()).map(Method::getName).toList();
    }

    @Test
    void itHasThoseOfBothOtherAnnotations() {
        assertThat(attributesOf(EmbeddedOdradek.class)).containsAll(attributesOf(EmbeddedKafka.class)).containsAll(attributesOf(OdradekTest.class));
        for (var cleanup : OdradekTest.Cleanup.values()) assertThat(Cleanup.values()).extracting(Cleanup::name).contains(cleanup.name());
    }

    @Nested
    @EmbeddedOdradek(value = 2, ports = 0, controlledShutdown = false, brokerPropertiesLocation = "file:broker.properties",
            brokerProperties = {"log.retention.hours:2", ""})
    class OfEmbeddedKafka {
        @Test
        void theyApply(EmbeddedKafkaBroker broker, Cluster cluster) {
            assertThat(Inspect.nodes(broker)).containsExactly("1@127.0.0.1", "2@127.0.0.1");
            assertThat(Inspect.config(broker, 1, "message.max.bytes")).isEqualTo("20000");
            assertThat(Inspect.config(broker, 1, "log.retention.hours")).isEqualTo("2");
            assertThat(Inspect.config(broker, 1, "controlled.shutdown.enable")).isEqualTo("false");
            assertThat(System.getProperty("spring.kafka.bootstrap-servers")).isEqualTo(cluster.bootstrapServers());
        }
    }

    @Nested
    @EmbeddedOdradek(brokers = 2, topics = "orders:5", settings = "log.retention.hours=3", asVersion = "3.9", cleanup = Cleanup.RESET, adminTimeout = 60)
    class OfOdradekTest {
        @RepeatedTest(2)
        void theyApply(EmbeddedKafkaBroker broker, Cluster cluster) {
            assertThat(broker.getTopics()).contains("orders");
            assertThat(Inspect.partitions(broker, "orders")).isEqualTo(5);
            assertThat(Inspect.config(broker, 2, "log.retention.hours")).isEqualTo("3");
            assertThat(cluster.log()).contains("Kafka 3.9");
            broker.addTopics("of-one-test");
        }
    }

    @Nested
    @SpringJUnitConfig(Object.class)
    @EmbeddedOdradek(cleanup = Cleanup.KEEP_TOPICS_AND_SCHEMAS, adminTimeout = 60)
    class CleanupInAContext {
        @BeforeAll
        static void addTopic(@Autowired EmbeddedKafkaBroker broker) {
            broker.addTopics("of-all-tests");
        }

        @RepeatedTest(2)
        void onlyTheTopicsOfBeforeAllStay(@Autowired EmbeddedKafkaBroker broker) {
            assertThat(Inspect.topics(broker)).containsExactly("of-all-tests");
            broker.addTopics("of-one-test");
        }
    }

    @Nested
    @SpringBootTest(classes = Billing.class)
    @EmbeddedOdradek(topics = {"orders", "invoices"}, secure = true, schemaRegistry = true)
    class SecureWithRegistry {
        @Test
        void theApplicationLogsIn(@Autowired Odradek broker) {
            assertThat(broker.login()).isPresent();
            broker.records().send("orders", "tea");
            assertThat(broker.records().await("invoices").value()).isEqualTo("invoice for tea");
        }

        @Test
        void itsSerializersGetTheUrl(@Autowired Odradek broker, @Autowired ProducerFactory<?, ?> producers) {
            assertThat(producers.getConfigurationProperties()).containsEntry("schema.registry.url", broker.schemaRegistryUrl());
        }
    }
}
