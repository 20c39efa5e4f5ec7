package io.odradek;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends and awaits records of text with the application's own kafka-clients, of version 2.8 or later. Each call has its own client. */
public final class Records {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Odradek odradek;

    Records(Odradek odradek) {
        this.odradek = odradek;
    }

    public RecordMetadata send(String topic, String value) {
        return send(topic, null, value);
    }

    /** Returns when the record is acknowledged. */
    public RecordMetadata send(String topic, String key, String value) {
        Map<String, Object> configs = odradek.clientProperties();
        int timeoutMs = (int) TIMEOUT.toMillis();
        configs.putAll(Map.of("acks", "all", "linger.ms", 0, "max.block.ms", timeoutMs, "delivery.timeout.ms", timeoutMs, "request.timeout.ms", timeoutMs));
        try (Producer<String, String> producer = new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>(topic, key, value)).get();
        } catch (ExecutionException failure) {
            throw new OdradekException("the record was not written to " + topic + ": " + failure.getCause(), failure.getCause());
        } catch (InterruptedException interrupt) {
            throw Waits.interrupted(interrupt);
        }
    }

    /** The first record of the topic, within 10 s. */
    public ConsumerRecord<String, String> await(String topic) {
        return await(topic, 1).get(0);
    }

    public List<ConsumerRecord<String, String>> await(String topic, int count) {
        return await(topic, count, TIMEOUT);
    }

    /** All committed records of the topic, once there are at least {@code count}; by partition and offset. */
    public List<ConsumerRecord<String, String>> await(String topic, int count, Duration timeout) {
        Map<String, Object> configs = odradek.clientProperties();
        configs.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest", "allow.auto.create.topics", false, "fetch.max.wait.ms", 20));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (Consumer<String, String> consumer = new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            if (!Waits.until(timeout, 5, () -> read(consumer, topic, records) && records.size() >= count)) {
                throw new OdradekException(consumer.assignment().isEmpty() ? "there is no topic " + topic + " after " + timeout.toMillis() + " ms"
                        : topic + " has " + records.size() + " of " + count + " records after " + timeout.toMillis() + " ms, not counting those behind an open transaction");
            }
        }
        records.sort(Comparator.comparingInt(ConsumerRecord::partition));
        return records;
    }

    /** True if it has reached the end of all partitions. */
    private static boolean read(Consumer<String, String> consumer, String topic, List<ConsumerRecord<String, String>> records) {
        if (consumer.assignment().isEmpty()) {
            List<PartitionInfo> partitions = consumer.partitionsFor(topic, TIMEOUT);
            if (partitions == null || partitions.isEmpty()) return false;
            consumer.assign(partitions.stream().map(each -> new TopicPartition(topic, each.partition())).collect(Collectors.toList()));
        }
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment(), TIMEOUT);
        consumer.poll(Duration.ofMillis(50)).forEach(records::add);
        return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey(), TIMEOUT) >= end.getValue());
    }
}
