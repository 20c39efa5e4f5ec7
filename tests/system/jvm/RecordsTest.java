import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.odradek.ApiKey;
import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.OdradekException;
import io.odradek.Records;
import io.odradek.Tap;
import io.odradek.TypedRecords;
import io.odradek.junit.OdradekTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** records(), with the newest and the oldest kafka-clients. */
@Timeout(120)
@OdradekTest(topics = "parcels:3")
class RecordsTest {
    static final Duration MOMENT = Duration.ofMillis(50);
    final Broker broker;
    final Records records;

    RecordsTest(Broker broker) {
        this.broker = broker;
        records = broker.records();
    }

    @Test
    void recordsComeInTheOrderOfTheirSendsFromOneProducer() {
        Tap tap = broker.tap(ApiKey.PRODUCE).open();
        List<String> sent = IntStream.range(0, 30).mapToObj(Integer::toString).toList();
        for (int number = 0; number < sent.size(); number++) records.send(new ProducerRecord<>("parcels", 2 - number % 3, null, sent.get(number)));
        assertEquals(1, tap.requests().stream().map(Tap.Event::clientId).distinct().count());
        assertEquals("0", records.next("parcels").value());
        assertEquals(sent.subList(1, 30), values(records.next("parcels", 29)));
        assertEquals("0", records.await("parcels").value());
        assertEquals(List.of("2", "5"), values(records.await("parcels", 1)).subList(0, 2));
    }

    @Test
    void recordsWithoutAKeyStayTogether() {
        for (int number = 0; number < 10; number++) assertEquals(number, records.send("parcels", "a").offset());
    }

    @Test
    void nextBeginsAgainAfterACleaning() {
        for (Runnable cleaning : List.<Runnable>of(broker::reset, broker::emptyTopics, () -> broker.advanceClock(Duration.ofDays(8)), broker::reset)) {
            records.send("parcels", "a");
            records.send("parcels", "unread");
            assertEquals("a", records.next("parcels").value());
            cleaning.run();
        }
    }

    @Test
    void threadsDoNotGetTheSameRecord() throws Exception {
        CompletableFuture<String> other = CompletableFuture.supplyAsync(() -> records.next("late").value());
        records.send("late", "a");
        records.send("late", "b");
        assertEquals(Set.of("a", "b"), Set.of(records.next("late").value(), other.get()));
    }

    @Test
    void bytesHeadersAndSerializers() {
        records.bytes().send("parcels", null, new byte[] {-1, 0}, Map.of("trace", "7"));
        TypedRecords<String, Long> numbers = records.using(Serdes.Long().serializer(), Serdes.Long().deserializer());
        numbers.send("parcels", "weight", 12L);
        numbers.send("parcels", "weight", null);
        assertFails("offset 0 of parcels-0 cannot be deserialized", () -> numbers.next("parcels"));
        ConsumerRecord<byte[], byte[]> raw = records.bytes().next("parcels");
        assertArrayEquals(new byte[] {-1, 0}, raw.value());
        assertArrayEquals(new byte[] {'7'}, raw.headers().lastHeader("trace").value());
        assertEquals(12L, numbers.next("parcels").value());
        assertNull(numbers.next("parcels").value());
    }

    @Test
    void noRecordMeansNoneThatIsCommittedAndUnread() throws Exception {
        records.expectNone("missing", MOMENT);
        records.send("parcels", "a");
        assertTrue(assertThrows(AssertionError.class, () -> records.expectNone("parcels", Duration.ZERO)).getMessage().contains("the value \"a\""));
        records.next("parcels");
        Map<String, Object> configs = broker.clientProperties();
        configs.put("transactional.id", "packing");
        try (var producer = new KafkaProducer<>(configs, Serdes.String().serializer(), Serdes.String().serializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("parcels", 0, null, "aborted")).get();
            records.expectNone("parcels", MOMENT);
            producer.abortTransaction();
        }
        records.send("parcels", "b");
        assertEquals("b", records.next("parcels").value());
    }

    @Test
    void aSendDoesNotBringBackAnotherTopicThatWasDeleted() throws Exception {
        records.send("parcels", "a");
        try (Admin admin = Admin.create(broker.clientProperties())) {
            admin.deleteTopics(List.of("parcels")).all().get();
            records.send("letters", "b");
            assertEquals(Set.of("letters"), admin.listTopics().names().get());
        }
    }

    @Test
    void theClientsFollowATopicThatChanges() throws Exception {
        records.send("parcels", "a");
        records.next("parcels");
        try (Admin admin = Admin.create(broker.clientProperties())) {
            admin.createPartitions(Map.of("parcels", NewPartitions.increaseTo(4))).all().get();
            records.send(new ProducerRecord<>("parcels", 3, null, "b"));
            assertEquals("b", records.next("parcels").value());
            admin.deleteTopics(List.of("parcels")).all().get();
        }
        broker.createTopic("parcels", 4);
        records.send(new ProducerRecord<>("parcels", 3, null, "c"));
        assertEquals("c", records.next("parcels").value());
        assertFails("the last one is 3", () -> records.send(new ProducerRecord<>("parcels", 4, null, "d")));
        assertFails("already exists", () -> broker.createTopic("parcels", 1));
        assertFails("retention.mz", () -> broker.createTopic("other", 1, Map.of("retention.mz", 1)));
    }

    @Test
    void anOldReleaseCreatesTopics() {
        try (Broker old = Broker.builder().asVersion("2.2").start()) {
            old.createTopic("parcels", 2);
            old.records().send("parcels", "a");
            assertEquals("a", old.records().next("parcels").value());
        }
    }

    @Test
    void everyCallEndsAtItsDeadline() {
        assertFails("there is no topic missing after 50 ms", () -> records.within(Duration.ofMinutes(1)).await("missing", 1, MOMENT));
        assertFails("has 0 of 1 records after 50 ms", () -> records.await("parcels", 1, MOMENT));
        Records hasty = records.within(MOMENT);
        broker.fault("any").delay(Duration.ofMinutes(1)).inject();
        for (Executable call : List.<Executable>of(() -> hasty.send("parcels", "a"), () -> hasty.bytes().next("parcels"), () -> hasty.await("parcels"),
                () -> hasty.await("parcels", 1, MOMENT), () -> hasty.expectNone("parcels", Duration.ZERO), () -> hasty.createTopic("other", 1, Map.of()))) {
            assertTimeout(Duration.ofSeconds(9), () -> assertFails("within 50 ms", call));
        }
    }

    @Test
    void aClusterIsUsedBesideAPausedNodeButNotWithoutAMajority() {
        try (Cluster cluster = Cluster.builder(3).topics("parcels:3:3").start()) {
            cluster.records().send("parcels", "before");
            cluster.pause(2);
            for (int partition = 0; partition < 3; partition++) cluster.records().send(new ProducerRecord<>("parcels", partition, null, "a"));
            assertEquals(List.of("before", "a", "a", "a"), values(cluster.records().next("parcels", 4)));
            cluster.kill(3);
            assertFails("The nodes [2, 3] are down", () -> cluster.records().within(Duration.ofSeconds(1)).send("parcels", "b"));
        }
    }

    static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(ConsumerRecord::value).toList();
    }

    static void assertFails(String words, Executable action) {
        String message = assertThrows(OdradekException.class, action).getMessage();
        assertTrue(message.contains(words), message);
    }
}
