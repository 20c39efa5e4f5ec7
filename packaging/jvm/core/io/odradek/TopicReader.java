package io.odradek;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads the committed records of one topic, for one call of {@link TypedRecords}. */
final class TopicReader {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(20);

    private final Clients clients;
    private final Consumer<byte[], byte[]> consumer;
    private final String topic;
    private final Map<Integer, Long> startOffsets;
    private final Deadline deadline;
    private final Map<Integer, List<ConsumerRecord<byte[], byte[]>>> records = new TreeMap<>(); // by partition

    /** A partition that {@code startOffsets} lacks is read from its beginning. */
    TopicReader(Clients clients, String topic, Map<Integer, Long> startOffsets, Deadline deadline) {
        this.clients = clients;
        this.topic = topic;
        this.startOffsets = startOffsets;
        this.deadline = deadline;
        consumer = clients.consumer(deadline);
        consumer.unsubscribe(); // drops the positions and fetched records of the last call
    }

    /** Reads until the topic exists and has {@code count} records. It stops reading a partition that has given {@code enough}. */
    TopicReader await(int count, int enough, Duration wait, Ports ports) {
        Deadline patience = new Deadline(wait);
        boolean hasLooked = false;
        try {
            do {
                catchUp(enough);
                hasLooked = true;
                if (!records.isEmpty() && size() >= count) {
                    // An older record may have reached one partition while another was read.
                    if (records.size() > 1) catchUp(enough);
                    return this;
                }
                Waits.pause(POLL_TIMEOUT);
            } while (!patience.left().isZero());
        } catch (TimeoutException late) {
            if (!hasLooked || size() >= Math.max(count, 1)) throw late;
        }
        if (records.isEmpty()) throw ports.timedOut("there is no topic " + topic + " after " + patience, Map.of());
        throw ports.timedOut(topic + " has " + size() + " of " + count + (startOffsets.isEmpty() ? "" : " further") + " records after " + patience
                + ", not counting those behind an open transaction", Map.of("topic", topic));
    }

    /** Reads each partition to its present end, or until it has given {@code enough} records. */
    void catchUp(int enough) {
        assignPartitions();
        if (records.isEmpty()) return;
        Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets(consumer.assignment(), deadline.left()));
        while (true) {
            for (TopicPartition partition : List.copyOf(ends.keySet())) {
                boolean hasEnough = records.get(partition.partition()).size() >= enough;
                if (hasEnough) consumer.pause(List.of(partition));
                if (hasEnough || consumer.position(partition, deadline.left()) >= ends.get(partition)) ends.remove(partition);
            }
            if (ends.isEmpty()) return;
            if (deadline.left().isZero()) throw new TimeoutException("the end of " + ends.keySet() + " is not reached");
            consumer.poll(POLL_TIMEOUT).forEach(record -> records.get(record.partition()).add(record));
        }
    }

    int size() {
        return records.values().stream().mapToInt(List::size).sum();
    }

    List<ConsumerRecord<byte[], byte[]>> byPartition() {
        return records.values().stream().flatMap(List::stream).collect(Collectors.toList());
    }

    /** Merges the partitions by timestamp. Each keeps its own order. */
    List<ConsumerRecord<byte[], byte[]>> oldest(int count) {
        List<Deque<ConsumerRecord<byte[], byte[]>>> queues = records.values().stream().map(ArrayDeque::new).collect(Collectors.toList());
        List<ConsumerRecord<byte[], byte[]>> oldest = new ArrayList<>();
        while (oldest.size() < count) {
            oldest.add(queues.stream().filter(queue -> !queue.isEmpty()).min(Comparator.comparingLong(queue -> queue.peek().timestamp())).orElseThrow().pop());
        }
        return oldest;
    }

    private void assignPartitions() {
        int count = clients.partitions(topic, deadline).size();
        // A listing hides a topic that the user may not see, but this throws.
        if (count == 0) consumer.partitionsFor(topic, deadline.left());
        if (count <= records.size()) return;
        List<TopicPartition> all = IntStream.range(0, count).mapToObj(index -> new TopicPartition(topic, index)).collect(Collectors.toList());
        List<TopicPartition> added = all.subList(records.size(), count);
        consumer.assign(all);
        Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(added, deadline.left());
        Map<TopicPartition, Long> ends = consumer.endOffsets(added, deadline.left());
        for (TopicPartition partition : added) {
            long start = startOffsets.getOrDefault(partition.partition(), 0L);
            boolean isInLog = start >= beginnings.get(partition) && start <= ends.get(partition);
            consumer.seek(partition, isInLog ? start : beginnings.get(partition));
            records.put(partition.partition(), new ArrayList<>());
        }
    }
}
