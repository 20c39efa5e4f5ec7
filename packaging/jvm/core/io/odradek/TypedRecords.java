package io.odradek;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Sends and reads records with the application's own kafka-clients, of version 2.8 or later. It reads only committed records, and joins no group.
 * It is immutable, and as thread-safe as its serializers.
 *
 * <p>Every call has a deadline, at which it throws {@link OdradekException}: 10 s to read, and 30 s to write, or to read while a node is down.
 * {@link #within} sets another one, and the system property {@code odradek.timeout.ms} another default.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public class TypedRecords<K, V> {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(30); // a node that hangs loses its partitions after 9 s
    private static final Duration SHORTEST_RESPONSE_TIMEOUT = Duration.ofSeconds(3);
    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final int FAILOVER_REQUEST_TIMEOUT_MS = 2_000;
    private static final int SHOWN_BYTES = 200;

    final Odradek odradek;
    final Duration timeout; // null for the defaults
    final Map<String, Object> properties;
    private final RecordCodec<K, V> codec;

    TypedRecords(Odradek odradek, RecordCodec<K, V> codec, Duration timeout, Map<String, Object> properties) {
        if (timeout != null && (timeout.isNegative() || timeout.isZero())) throw new IllegalArgumentException("a timeout is above 0, not " + timeout);
        this.odradek = odradek;
        this.codec = codec;
        this.timeout = timeout;
        this.properties = properties;
    }

    /** Returns a copy whose calls have this deadline. */
    public TypedRecords<K, V> within(Duration timeout) {
        return new TypedRecords<>(odradek, codec, Objects.requireNonNull(timeout), properties);
    }

    /** Returns a copy whose clients also have these properties, such as a login or {@code max.request.size}. */
    public TypedRecords<K, V> withProperties(Map<String, ?> added) {
        return new TypedRecords<>(odradek, codec, timeout, propertiesWith(added));
    }

    /** Sends a record without a key. Such records go to the first partition that has a leader, so they keep their order. */
    public RecordMetadata send(String topic, V value) {
        return send(new ProducerRecord<>(topic, value));
    }

    /** Sends a record to the partition of its key. A null value is a tombstone. */
    public RecordMetadata send(String topic, K key, V value) {
        return send(new ProducerRecord<>(topic, key, value));
    }

    /** Sends a record with headers of text. */
    public RecordMetadata send(String topic, K key, V value, Map<String, String> headers) {
        ProducerRecord<K, V> record = new ProducerRecord<>(topic, key, value);
        headers.forEach((name, text) -> record.headers().add(name, text == null ? null : text.getBytes(StandardCharsets.UTF_8)));
        return send(record);
    }

    /** Sends a record with any partition, timestamp and headers. Each {@code send} returns when its record is acknowledged. */
    public RecordMetadata send(ProducerRecord<K, V> record) {
        ProducerRecord<byte[], byte[]> encoded = codec.encode(record);
        Deadline deadline = deadline(FAILOVER_TIMEOUT);
        return call("the record was not written to " + record.topic(), deadline, clients -> clients.send(encoded, deadline));
    }

    /** Returns the first record of the topic, at every call. Between partitions, the older timestamp is first. */
    public ConsumerRecord<K, V> await(String topic) {
        return decode(read(topic, Map.of(), 1, 1, readDeadline()).oldest(1)).get(0);
    }

    /** Returns all records of the topic, once there are at least {@code count}; by partition and offset. */
    public List<ConsumerRecord<K, V>> await(String topic, int count) {
        return decode(read(topic, Map.of(), count, Integer.MAX_VALUE, readDeadline()).byPartition());
    }

    /** As {@link #await(String, int)}, but waits so long for the records. The brokers get at least 3 s to respond, or what {@link #within} sets. */
    public List<ConsumerRecord<K, V>> await(String topic, int count, Duration timeout) {
        Deadline deadline = new Deadline(Collections.max(List.of(timeout, deadline(SHORTEST_RESPONSE_TIMEOUT).timeout())));
        return decode(call(topic + " was not read", deadline,
                clients -> new TopicReader(clients, topic, Map.of(), deadline).await(count, Integer.MAX_VALUE, timeout, odradek.ports).byPartition()));
    }

    /** Returns the oldest record that {@code next} has not returned since the last reset. All views of a broker's records share that position. */
    public ConsumerRecord<K, V> next(String topic) {
        return next(topic, 1).get(0);
    }

    /** Returns exactly the next {@code count} records. If it throws, the position stays. */
    public List<ConsumerRecord<K, V>> next(String topic, int count) {
        Deadline deadline = readDeadline();
        while (true) {
            Map<Integer, Long> before = odradek.positions.computeIfAbsent(topic, name -> Map.of());
            List<ConsumerRecord<K, V>> records = decode(read(topic, before, count, count, deadline).oldest(count));
            Map<Integer, Long> after = new HashMap<>(before);
            records.forEach(record -> after.put(record.partition(), record.offset() + 1));
            // Otherwise another thread has taken these records.
            if (odradek.positions.replace(topic, before, after)) return records;
        }
    }

    /**
     * Watches the topic for so long. A topic that does not exist has no record.
     *
     * @throws AssertionError if the topic has or gets a record that {@link #next} has not returned
     */
    public void expectNone(String topic, Duration duration) {
        Deadline deadline = new Deadline(readDeadline().timeout().plus(duration));
        TopicReader found = call(topic + " was not read", deadline, clients -> {
            TopicReader reader = new TopicReader(clients, topic, odradek.positions.getOrDefault(topic, Map.of()), deadline);
            Waits.until(duration, 20, () -> {
                reader.catchUp(1);
                return reader.size() > 0;
            });
            return reader;
        });
        if (found.size() == 0) return;
        ConsumerRecord<byte[], byte[]> record = found.oldest(1).get(0);
        throw new AssertionError("expected no record, but " + RecordCodec.placeOf(record) + " has the key " + shown(record.key())
                + " and the value " + shown(record.value()));
    }

    /** As {@link Odradek#createTopic(String, int, Map)}, with the deadline and the properties of this view. */
    public void createTopic(String name, int partitions, Map<String, ?> configs) {
        Map<String, String> texts = new HashMap<>();
        configs.forEach((config, value) -> texts.put(config, Options.textOf(config, value)));
        Deadline deadline = deadline(FAILOVER_TIMEOUT);
        call("the topic " + name + " was not created", deadline, clients -> {
            clients.createTopic(name, partitions, texts, deadline);
            return null;
        });
        odradek.positions.remove(name); // of an earlier topic with this name
    }

    Map<String, Object> propertiesWith(Map<String, ?> added) {
        for (String name : added.keySet()) {
            if (name.matches("(key|value)\\.(de)?serializer")) throw new IllegalArgumentException(name + " has no effect here: call records().using(...)");
        }
        Map<String, Object> all = new HashMap<>(properties);
        all.putAll(added);
        return all;
    }

    private TopicReader read(String topic, Map<Integer, Long> startOffsets, int count, int enough, Deadline deadline) {
        return call(topic + " was not read", deadline,
                clients -> new TopicReader(clients, topic, startOffsets, deadline).await(count, enough, deadline.timeout(), odradek.ports));
    }

    private <T> T call(String failure, Deadline deadline, Function<Clients, T> work) {
        odradek.requireOpen();
        Set<Integer> down = odradek.ports.down;
        Map<String, Object> configs = odradek.clientProperties();
        // A client tries another node only after a request has timed out.
        long requestTimeoutMs = down.isEmpty() ? Math.max(REQUEST_TIMEOUT_MS, deadline.timeout().toMillis() / 3) : FAILOVER_REQUEST_TIMEOUT_MS;
        configs.putAll(Map.of("request.timeout.ms", (int) requestTimeoutMs, "retry.backoff.ms", 20));
        configs.putAll(properties);
        try {
            return odradek.clients.use(configs, work);
        } catch (TimeoutException late) {
            String nodes = down.isEmpty() ? "" : " The nodes " + down + " are down, and a cluster needs a majority.";
            throw new OdradekException(failure + " within " + deadline + ": " + late.getMessage() + "." + nodes + " records().within(...) sets the time", late);
        } catch (KafkaException error) {
            throw new OdradekException(failure + ": " + error, error);
        }
    }

    private Deadline readDeadline() {
        return deadline(odradek.ports.down.isEmpty() ? READ_TIMEOUT : FAILOVER_TIMEOUT);
    }

    private Deadline deadline(Duration usual) {
        return new Deadline(timeout != null ? timeout : Waits.defaultTimeout(usual));
    }

    List<ConsumerRecord<K, V>> decode(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream().map(codec::decode).collect(Collectors.toList());
    }

    private static String shown(byte[] bytes) {
        if (bytes == null) return "null";
        return Json.write(new String(bytes, 0, Math.min(bytes.length, SHOWN_BYTES), StandardCharsets.UTF_8)) + (bytes.length > SHOWN_BYTES ? "..." : "");
    }
}
