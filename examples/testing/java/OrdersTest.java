import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.odradek.Broker;
import io.odradek.Fault;
import io.odradek.junit.OdradekTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The tests of docs/develop/testing-failures.md, with Apache Kafka's own clients. */
@Timeout(60)
@OdradekTest(topics = "orders:1")
class OrdersTest {
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    final Broker broker;

    OrdersTest(Broker broker) {
        this.broker = broker;
    }

    @Test
    void aRecordArrives() {
        broker.records().send("orders", "a");
        assertEquals("a", broker.records().await("orders").value());
    }

    @Test
    void aRetryDoublesARecord() throws Exception {
        broker.fault("produce").afterAppend().times(1).inject(); // written, but told a timeout
        send(false, "a");
        broker.fault("produce").afterAppend().times(1).inject();
        send(true, "b");
        assertEquals(List.of("a", "a", "b"), stored());
    }

    @Test
    void aRebalanceInTheMiddleOfABatch() throws Exception {
        send(true, "a", "b");
        try (var slow = member()) {
            assertEquals(List.of("a", "b"), take(slow, 2));
            broker.advanceClock(Duration.ofMinutes(1)); // its session times out
            assertThrows(CommitFailedException.class, slow::commitSync);
            assertEquals(List.of("a", "b"), take(slow, 2));
        }
    }

    @Test
    void aCommitFails() throws Exception {
        send(true, "a");
        try (var consumer = member()) {
            take(consumer, 1);
            broker.fault("offset-commit").group("billing").error("GROUP_AUTHORIZATION_FAILED").inject();
            assertThrows(GroupAuthorizationException.class, consumer::commitSync);
            assertNull(committed(consumer));
        }
    }

    @Test
    void theCoordinatorMoves() throws Exception {
        send(true, "a");
        try (var consumer = member()) {
            take(consumer, 1);
            Fault fault = broker.fault("offset-commit").error("NOT_COORDINATOR").times(2).inject();
            consumer.commitSync(); // the client finds it again
            assertEquals(2, fault.struck());
            assertEquals(1, committed(consumer).offset());
        }
    }

    @Test
    void aTransactionIsFenced() throws Exception {
        try (var producer = producer("transactional.id", "checkout")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "a")).get();
            broker.advanceClock(Duration.ofMinutes(2)); // beyond transaction.timeout.ms
            assertThrows(KafkaException.class, producer::commitTransaction);
        }
        send(true, "b");
        assertEquals(List.of("b"), stored());
    }

    @Test
    void eightDaysLater() throws Exception {
        send(true, "old");
        broker.advanceClock(Duration.ofDays(8));
        send(true, "new");
        assertEquals(List.of("new"), stored());
    }

    @Test
    void anOldReleaseLacksTheConsumerProtocol() throws Exception {
        try (var old = Broker.builder().asVersion("2.8").start(); var consumer = consumer(old, "consumer")) {
            consumer.subscribe(List.of("orders"));
            assertThrows(UnsupportedVersionException.class, () -> take(consumer, 1));
        }
    }

    KafkaProducer<String, String> producer(String config, Object value) {
        return new KafkaProducer<>(Map.of("bootstrap.servers", broker.bootstrapServers(), config, value), new StringSerializer(),
                new StringSerializer());
    }

    void send(boolean idempotent, String... values) throws Exception {
        try (var producer = producer("enable.idempotence", idempotent)) {
            for (String value : values) producer.send(new ProducerRecord<>("orders", value)).get();
        }
    }

    KafkaConsumer<String, String> consumer(Broker of, String protocol) {
        return new KafkaConsumer<>(Map.of("bootstrap.servers", of.bootstrapServers(), "group.id", "billing", "group.protocol", protocol,
                "auto.offset.reset", "earliest", "enable.auto.commit", false, "isolation.level", "read_committed", "fetch.max.wait.ms", 10),
                new StringDeserializer(), new StringDeserializer());
    }

    KafkaConsumer<String, String> member() {
        var consumer = consumer(broker, "classic");
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    static List<String> take(KafkaConsumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        while (values.size() < count) consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        return values;
    }

    static OffsetAndMetadata committed(KafkaConsumer<String, String> consumer) {
        return consumer.committed(Set.of(ORDERS)).get(ORDERS);
    }

    /** All that a reader of committed records finds. */
    List<String> stored() {
        try (var consumer = consumer(broker, "classic")) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToBeginning(List.of(ORDERS));
            long end = consumer.endOffsets(List.of(ORDERS)).get(ORDERS);
            List<String> values = new ArrayList<>();
            while (consumer.position(ORDERS) < end) consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values;
        }
    }
}
