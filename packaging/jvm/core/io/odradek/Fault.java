package io.odradek;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Makes requests fail until it is closed. A broker forgets its faults when it ends. */
public final class Fault implements AutoCloseable {
    /** Of {@link Odradek#fault}. Nothing happens before {@link #inject}. */
    public static final class Builder extends Filter<Builder> {
        private final Ports ports;
        private Integer node;

        Builder(Ports ports, String api) {
            this.ports = ports;
            with("api", api);
        }

        @Override
        Builder self() {
            return this;
        }

        /** The request is not served, and gets this error of Kafka's, such as "NOT_LEADER_OR_FOLLOWER". */
        public Builder error(String name) {
            return with("error", name);
        }

        /** The request is not served, and gets this error. */
        public Builder error(KafkaError error) {
            return error(error.name());
        }

        /** The response comes so much later. */
        public Builder delay(Duration delay) {
            return with("delay_ms", delay.toMillis());
        }

        /** The request is not served, and its connection is closed. */
        public Builder dropConnection() {
            return with("drop_connection", true);
        }

        /** The request takes effect before it fails; by default with REQUEST_TIMED_OUT. */
        public Builder afterAppend() {
            return with("after_append", true);
        }

        /** So many requests pass first. Each broker counts its own. */
        public Builder skip(int requests) {
            return with("skip", requests);
        }

        /** So many requests fail. Each broker counts its own. */
        public Builder times(int requests) {
            return with("times", requests);
        }

        /** Only on this broker of a cluster. */
        public Builder node(int node) {
            this.node = ports.idOf(node);
            return this;
        }

        public Fault inject() {
            String id = UUID.randomUUID().toString().substring(24);
            with("id", id);
            if (node == null) ports.warnOfDownNodes("it does not get the fault");
            Fault fault = new Fault(ports, id);
            try {
                for (int each : node == null ? ports.running() : List.of(node)) {
                    ports.post(each, "faults", members);
                    fault.counts.put(each, 0L);
                }
            } catch (OdradekException refusal) {
                fault.close();
                throw refusal;
            }
            return fault;
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Ports ports;
    private final String path;
    private final Map<Integer, Long> counts = new TreeMap<>();
    private final Set<Integer> unknown = new TreeSet<>(); // nodes whose last count is not known
    private boolean isClosed;

    private Fault(Ports ports, String id) {
        this.ports = ports;
        this.path = "faults/" + id;
    }

    /**
     * How many requests it has failed, on all brokers together.
     *
     * @throws OdradekException if a broker is down, or has forgotten the fault before it was closed
     */
    public synchronized long struck() {
        long count = knownCount();
        if (unknown.isEmpty()) return count;
        throw new OdradekException("the fault has struck at least " + count + " times, but the nodes " + unknown
                + " are down or have forgotten it. Read the count before a stop, a reset or clearFaults()");
    }

    /** Returns when it has struck so often, within 10 s or the system property {@code odradek.timeout.ms}. */
    public void await(int times) {
        await(times, Waits.defaultTimeout(TIMEOUT));
    }

    public void await(int times, Duration timeout) {
        if (!Waits.until(timeout, 10, () -> knownCount() >= times)) {
            throw ports.timedOut("the fault has struck " + struck() + " times, not " + times, Map.of());
        }
    }

    /** Its count stays. */
    @Override
    public synchronized void close() {
        if (isClosed) return;
        knownCount();
        isClosed = true;
        ports.warnOfDownNodes("it keeps its faults if it only hangs");
        for (int node : counts.keySet()) ports.callIfThere(node, "DELETE", path);
    }

    private synchronized long knownCount() {
        for (int node : isClosed ? Set.<Integer>of() : counts.keySet()) {
            Optional<Map<String, Object>> fault = ports.callIfThere(node, "GET", path);
            if (fault.isPresent()) {
                counts.put(node, (Long) fault.get().get("struck"));
                unknown.remove(node);
            } else {
                unknown.add(node);
            }
        }
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }
}
