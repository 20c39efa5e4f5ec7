package io.odradek;

import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * A consumer group, of {@link Odradek#group}. While a call waits, the consumers must poll in another thread or process. It is immutable.
 *
 * <p>A wait throws {@link OdradekException} after 30 s. {@link #within} sets another deadline, and the system property {@code odradek.timeout.ms} another default.
 */
public final class Group {
    /** Of {@link #members}. */
    public static final class Member {
        private final Map<?, ?> members;

        private Member(Map<?, ?> members) {
            this.members = members;
        }

        public String id() {
            return (String) members.get("id");
        }

        public String clientId() {
            return (String) members.get("client_id");
        }

        public String host() {
            return (String) members.get("host");
        }

        public Set<TopicPartition> assignment() {
            return objectsIn(members, "assignment").stream().map(Group::partitionOf).collect(Collectors.toSet());
        }

        @Override
        public String toString() {
            return id() + " " + assignment();
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Ports ports;
    private final String id;
    private final Duration timeout; // null for the default

    Group(Ports ports, String id, Duration timeout) {
        this.ports = ports;
        this.id = Objects.requireNonNull(id);
        this.timeout = timeout;
    }

    public String id() {
        return id;
    }

    /** Returns a copy whose calls have this deadline. */
    public Group within(Duration timeout) {
        return new Group(ports, id, Objects.requireNonNull(timeout));
    }

    /**
     * The committed offsets.
     *
     * @throws OdradekException if there is no such group
     */
    public Map<TopicPartition, Long> offsets() {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        for (Map<?, ?> each : objectsIn(get("group", Map.of()), "partitions")) {
            if (each.get("committed") != null) offsets.put(partitionOf(each), (Long) each.get("committed"));
        }
        return offsets;
    }

    /**
     * The members, with their partitions.
     *
     * @throws OdradekException if there is no such group
     */
    public List<Member> members() {
        return objectsIn(get("group", Map.of()), "members").stream().map(Member::new).collect(Collectors.toList());
    }

    /** Returns when the group has a member, and gets a record that is sent now. */
    public void awaitAssigned() {
        awaitAssigned(1);
    }

    /** Returns when the group has at least so many members, and they get a record that is sent now. */
    public void awaitAssigned(int members) {
        repeat(deadline(), () -> whyNot(Map.of("until", "assigned", "members", members)));
    }

    /** Returns when the group has committed all records of its topics. */
    public void awaitCaughtUp() {
        repeat(deadline(), () -> whyNot(Map.of("until", "caught_up")));
    }

    /** Starts a rebalance, and returns when the group is assigned again. */
    public void rebalance() {
        stage(Map.of("event", "rebalance", "group", id));
    }

    /** Delivers the last committed record of each partition again. */
    public void redeliver() {
        redeliver(1);
    }

    /** Moves the group's offsets back by so many records in each partition, as if its commits were lost. Returns when its members have joined again. */
    public void redeliver(int records) {
        stage(Map.of("event", "redeliver", "group", id, "records", records));
    }

    private void stage(Map<String, ?> event) {
        Deadline deadline = deadline();
        int members = members().size();
        repeat(deadline, () -> ports.running().stream().anyMatch(node -> isStagedBy(node, event))
                ? Optional.empty() : Optional.of("no broker that runs is the coordinator of the group " + Json.write(id)));
        // The group has left the state Stable by now, so it is next assigned in a later generation.
        if (members > 0) repeat(deadline, () -> whyNot(Map.of("until", "assigned", "members", members)));
    }

    private boolean isStagedBy(int node, Map<String, ?> event) {
        try {
            ports.post(node, "events", event);
            return true;
        } catch (OdradekException refusal) {
            if (refusal.status == HttpURLConnection.HTTP_CONFLICT) return false; // this broker is not the coordinator
            throw refusal;
        }
    }

    private Optional<String> whyNot(Map<String, ?> condition) {
        try {
            get("group/wait", condition);
            return Optional.empty();
        } catch (OdradekException refusal) {
            if (refusal.error().equals("NOT_YET")) return Optional.of(refusal.getMessage());
            throw refusal;
        }
    }

    /** Each attempt returns why it has failed, or nothing. */
    private void repeat(Deadline deadline, Supplier<Optional<String>> attempt) {
        for (Optional<String> why = attempt.get(); why.isPresent(); why = attempt.get()) {
            if (deadline.left().isZero()) throw ports.timedOut("after " + deadline + ", " + why.get(), Map.of("group", id));
            Waits.pause(PAUSE);
        }
    }

    private Deadline deadline() {
        return new Deadline(timeout != null ? timeout : Waits.defaultTimeout(TIMEOUT));
    }

    private Map<String, Object> get(String path, Map<String, ?> parameters) {
        Map<String, Object> all = new HashMap<>(parameters);
        all.put("id", id);
        return ports.get(ports.running().get(0), path + Ports.query(all));
    }

    private static List<Map<?, ?>> objectsIn(Map<?, ?> object, String name) {
        return ((List<?>) object.get(name)).stream().<Map<?, ?>>map(each -> (Map<?, ?>) each).collect(Collectors.toList());
    }

    private static TopicPartition partitionOf(Map<?, ?> object) {
        return new TopicPartition((String) object.get("topic"), ((Long) object.get("partition")).intValue());
    }
}
