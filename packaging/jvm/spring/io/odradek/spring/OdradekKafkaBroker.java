package io.odradek.spring;

import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.Odradek;
import io.odradek.Options;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** Spring's {@code EmbeddedKafkaBroker}, for Spring Kafka 3.3 and 4. As a bean it starts and ends with its context. */
public class OdradekKafkaBroker implements EmbeddedKafkaBroker {
    // Tests give them to Spring's own broker, which chooses them by itself, too.
    private static final Set<String> CHOSEN_HERE = Set.of("log.dir", "log.dirs", "broker.id", "node.id");
    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final Duration ASSIGNMENT_TIMEOUT = Duration.ofSeconds(60);

    private final int count;
    private final int partitions;
    private final Set<String> topics = new LinkedHashSet<>();
    private final Map<String, String> properties = new LinkedHashMap<>();
    private int[] ports;
    private String seed;
    private String brokerListProperty = "spring.kafka.bootstrap-servers";
    private int adminTimeoutSeconds = DEFAULT_ADMIN_TIMEOUT;
    private Odradek odradek; // while it runs

    /** Each topic has so many partitions, and a replica on each broker. */
    public OdradekKafkaBroker(int count, int partitions, String... topics) {
        this.count = count;
        this.partitions = partitions;
        this.topics.addAll(List.of(topics));
        ports = new int[count];
        properties.putAll(Map.of("num.partitions", Integer.toString(partitions), "group.initial.rebalance.delay.ms", "0"));
    }

    /** The controls: a {@code Broker}, or a {@code Cluster} for more than one. */
    public Odradek odradek() {
        if (odradek == null) throw new IllegalStateException(BROKER_NEEDED);
        return odradek;
    }

    /** A folder with the data that it has at the start and after a reset. */
    public OdradekKafkaBroker seed(String folder) {
        if (odradek != null) throw new IllegalStateException("the broker runs already: give it the seed before it starts");
        seed = folder;
        return this;
    }

    /** Starts it, and sets no system property. */
    public void start() {
        if (odradek != null) return;
        if (count == 1) {
            odradek = configure(Broker.builder().port(ports[0]).set("node.id", 0)).start();
        } else {
            boolean areFree = IntStream.of(ports).allMatch(port -> port == 0);
            odradek = configure(Cluster.builder(count).ports(areFree ? new int[0] : ports)).start();
        }
    }

    @Override
    public void afterPropertiesSet() {
        if (odradek != null) return;
        start();
        System.setProperty(brokerListProperty, getBrokersAsString());
        System.setProperty(SPRING_EMBEDDED_KAFKA_BROKERS, getBrokersAsString());
    }

    @Override
    public void destroy() {
        if (odradek != null) odradek.close();
        odradek = null;
    }

    @Override
    public OdradekKafkaBroker kafkaPorts(int... ports) {
        if (ports.length != count) throw new IllegalArgumentException(count + " brokers need as many ports, not " + ports.length + ". 0 is any free one");
        this.ports = ports.clone();
        return this;
    }

    @Override
    public OdradekKafkaBroker brokerProperties(Map<String, String> properties) {
        this.properties.putAll(properties);
        return this;
    }

    @Override
    public OdradekKafkaBroker brokerListProperty(String name) {
        brokerListProperty = name;
        return this;
    }

    @Override
    public OdradekKafkaBroker adminTimeout(int seconds) {
        adminTimeoutSeconds = seconds;
        return this;
    }

    @Override
    public String getBrokersAsString() {
        return odradek().bootstrapServers();
    }

    @Override
    public Set<String> getTopics() {
        return new LinkedHashSet<>(topics);
    }

    @Override
    public int getPartitionsPerTopic() {
        return partitions;
    }

    @Override
    public void addTopics(String... names) {
        addTopics(newTopics(names));
    }

    @Override
    public void addTopics(NewTopic... added) {
        addTopicsWithResults(added).forEach((name, failure) -> {
            if (failure != null) throw new KafkaException("the topic " + name + " cannot be created", failure);
        });
    }

    @Override
    public Map<String, Exception> addTopicsWithResults(String... names) {
        return addTopicsWithResults(newTopics(names));
    }

    /** Null for a topic that was created. */
    @Override
    public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
        Map<String, Exception> failures = new HashMap<>();
        try (Admin admin = Admin.create(odradek().clientProperties())) {
            CreateTopicsOptions options = new CreateTopicsOptions().timeoutMs(adminTimeoutSeconds * 1000);
            admin.createTopics(List.of(added), options).values().forEach((name, result) -> failures.put(name, failureOf(result)));
        }
        topics.addAll(failures.keySet());
        return failures;
    }

    @Override
    public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
        consumeFromAllEmbeddedTopics(consumer, false);
    }

    @Override
    public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
        consumeFromEmbeddedTopics(consumer, seekToEnd, topics.toArray(new String[0]));
    }

    @Override
    public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String topic) {
        consumeFromEmbeddedTopics(consumer, false, topic);
    }

    @Override
    public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String topic) {
        consumeFromEmbeddedTopics(consumer, seekToEnd, topic);
    }

    @Override
    public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
        consumeFromEmbeddedTopics(consumer, false, names);
    }

    /** Subscribes, and returns when the consumer stands at the start or the end of its partitions. */
    @Override
    public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
        for (String name : names) {
            if (!topics.contains(name)) throw new IllegalStateException("the topic " + name + " is not among " + topics + ": add it first");
        }
        awaitAssignment(consumer, names);
        if (seekToEnd) {
            consumer.seekToEnd(consumer.assignment());
        } else {
            consumer.seekToBeginning(consumer.assignment());
        }
        consumer.assignment().forEach(consumer::position); // a seek takes effect only then
    }

    private static void awaitAssignment(Consumer<?, ?> consumer, String[] names) {
        AtomicBoolean isAssigned = new AtomicBoolean();
        consumer.subscribe(List.of(names), new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> revoked) {}

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> assigned) {
                if (!assigned.isEmpty()) isAssigned.set(true);
            }
        });
        long deadline = System.nanoTime() + ASSIGNMENT_TIMEOUT.toNanos();
        while (!isAssigned.get()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException("the consumer has no partition of " + List.of(names) + " after " + ASSIGNMENT_TIMEOUT.toSeconds() + " s");
            }
            consumer.poll(Duration.ofMillis(20));
        }
    }

    /** Not strict: Apache Kafka starts with unknown properties, too. The log names them. */
    private <B extends Options<B>> B configure(B builder) {
        properties.forEach((name, value) -> {
            if (!CHOSEN_HERE.contains(name)) builder.set(name, value);
        });
        if (properties.containsKey("listeners") && !properties.containsKey(PROTOCOLS)) {
            builder.set(PROTOCOLS, "EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL");
        }
        for (String topic : topics) builder.topics(topic + ":" + partitions + ":" + count);
        if (seed != null) builder.seed(seed);
        return builder.strict(false);
    }

    private NewTopic[] newTopics(String[] names) {
        return Stream.of(names).map(name -> new NewTopic(name, partitions, (short) count)).toArray(NewTopic[]::new);
    }

    private static Exception failureOf(KafkaFuture<Void> result) {
        try {
            result.get();
            return null;
        } catch (ExecutionException failure) {
            return failure;
        } catch (InterruptedException interrupt) {
            throw new InterruptException(interrupt);
        }
    }
}
