import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** What tests/system/defaults/defaults.py asks of every client, for the Java client with its own default configs. */
public final class Defaults {
    static final int AHEAD_MAX = 20000;
    static final int LARGE_EVERY = 2000;
    static final int LARGE_BYTES = 900000;
    static final AtomicLong produced = new AtomicLong();
    static final AtomicLong consumed = new AtomicLong();
    static final AtomicLong committed = new AtomicLong();
    static volatile Throwable failure;
    static String bootstrap;
    static String topic;
    static long end;

    interface Work {
        void run() throws Exception;
    }

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        topic = args[1];
        end = System.nanoTime() + (long) (Double.parseDouble(args[2]) * 1e9);
        Thread consumer = start(Defaults::consume);
        List<Thread> producers = List.of(
            start(() -> produce(Map.of())), start(() -> produce(Map.of("compression.type", "gzip"))), start(Defaults::transact));
        for (Thread producer : producers) producer.join();
        long patience = System.nanoTime() + 60_000_000_000L;
        while (consumed.get() < produced.get() && failure == null && System.nanoTime() < patience) Thread.sleep(10);
        boolean complete = consumed.get() == produced.get();
        end = 0;
        consumer.join(10000);
        System.out.printf("produced %d consumed %d transactions %d%n", produced.get(), consumed.get(), committed.get());
        System.exit(complete && failure == null ? 0 : 1);
    }

    static Thread start(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Exception error) {
                fail(error);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    static void fail(Throwable error) {
        if (failure == null) error.printStackTrace();
        failure = error;
    }

    static boolean isGoing() {
        return System.nanoTime() < end && failure == null;
    }

    static KafkaProducer<byte[], byte[]> producer(Map<String, Object> configs) {
        Map<String, Object> all = new HashMap<>(configs);
        all.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    static byte[] value(char kind, int size) {
        byte[] value = new byte[size];
        value[0] = (byte) kind;
        return value;
    }

    static void send(KafkaProducer<byte[], byte[]> producer, byte[] value) {
        producer.send(new ProducerRecord<>(topic, value), (metadata, error) -> {
            // What an abort finds unsent is not sent.
            boolean isAborted = value[0] == 'a' && error instanceof TransactionAbortedException;
            if (error != null && !isAborted) fail(error);
        });
    }

    static void produce(Map<String, Object> configs) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = producer(configs)) {
            for (long number = 0; isGoing(); number++) {
                while (produced.get() - consumed.get() > AHEAD_MAX && isGoing()) Thread.sleep(1);
                produced.incrementAndGet();
                send(producer, value('p', number % LARGE_EVERY == LARGE_EVERY - 1 ? LARGE_BYTES : 100));
            }
        }
    }

    /** Ten transactions of a hundred records, one of which is aborted, again and again. */
    static void transact() {
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("transactional.id", topic));
             KafkaConsumer<byte[], byte[]> member = consumer(topic + "-copied")) {
            producer.initTransactions();
            for (long number = 1; isGoing() || number == 1; number++) {
                boolean commits = number % 10 != 0;
                producer.beginTransaction();
                for (int record = 0; record < 100; record++) send(producer, value(commits ? 't' : 'a', 1000));
                producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(number)), member.groupMetadata());
                if (commits) {
                    producer.commitTransaction();
                    produced.addAndGet(100);
                    committed.incrementAndGet();
                } else {
                    producer.abortTransaction();
                }
            }
        }
    }

    static KafkaConsumer<byte[], byte[]> consumer(String group) {
        Map<String, Object> configs = Map.of("bootstrap.servers", bootstrap, "group.id", group, "auto.offset.reset", "earliest");
        return new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    static void consume() {
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(topic)) {
            consumer.subscribe(List.of(topic));
            while (end != 0 && failure == null) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    if (record.value()[0] != 'a') consumed.incrementAndGet();
                }
            }
        }
    }
}
