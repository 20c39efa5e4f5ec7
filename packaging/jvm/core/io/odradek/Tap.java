package io.odradek;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The requests and responses since it was opened, decoded and without secrets. */
public final class Tap implements AutoCloseable {
    /** Of {@link Odradek#tap}. */
    public static final class Builder extends Filter<Builder> {
        private final Ports ports;
        private final List<Tap> opened;

        Builder(Ports ports, List<Tap> opened, String[] apis) {
            this.ports = ports;
            this.opened = opened;
            with("api", apis.length == 0 ? null : String.join(",", apis));
            with("idle_ms", Duration.ofHours(1).toMillis());
        }

        @Override
        Builder self() {
            return this;
        }

        public Tap open() {
            Tap tap = new Tap(ports);
            opened.add(tap);
            for (int node : ports.running()) tap.paths.put(node, "tap/" + ports.post(node, "tap", members).get("id"));
            return tap;
        }
    }

    /** A request or a response. */
    @SuppressWarnings("unchecked") // of the broker's JSON
    public static final class Event {
        private final Map<String, Object> members;

        private Event(Object members) {
            this.members = (Map<String, Object>) members;
        }

        public boolean isRequest() {
            return members.get("direction").equals("request");
        }

        /** Such as "Produce". */
        public String api() {
            return (String) members.get("api");
        }

        public int version() {
            return ((Long) members.get("version")).intValue();
        }

        public int node() {
            return ((Long) members.get("node_id")).intValue();
        }

        public String clientId() {
            return (String) members.get("client_id");
        }

        /** The names of the errors in a response. */
        public List<String> errors() {
            return (List<String>) members.getOrDefault("errors", List.of());
        }

        /** The fields by Kafka's names. Values are maps, lists, strings, Long, Double, Boolean and null. */
        public Map<String, Object> body() {
            return (Map<String, Object>) members.get("body");
        }

        private long time() {
            return (Long) members.get("time");
        }

        @Override
        public String toString() {
            return members.toString();
        }
    }

    private final Ports ports;
    private final Map<Integer, String> paths = new TreeMap<>();
    private final List<Event> events = new ArrayList<>();
    private final Set<Integer> unread = new TreeSet<>(); // nodes whose last events are not known
    private long dropped;

    private Tap(Ports ports) {
        this.ports = ports;
    }

    /**
     * All so far, oldest first.
     *
     * @throws OdradekException if some are lost, as by a restart
     */
    public synchronized List<Event> events() {
        read();
        if (dropped > 0) throw new OdradekException("the tap has lost " + dropped + " events: give it a filter, or read it more often");
        if (!unread.isEmpty()) {
            throw new OdradekException("the tap lacks the events of the nodes " + unread + ", which are down or have restarted. "
                    + "Close it before a node ends, and open another one afterwards");
        }
        events.sort(Comparator.comparingLong(Event::time));
        return List.copyOf(events);
    }

    public List<Event> requests() {
        return events().stream().filter(Event::isRequest).collect(Collectors.toList());
    }

    public List<Event> responses() {
        return events().stream().filter(event -> !event.isRequest()).collect(Collectors.toList());
    }

    /** Its events stay. */
    @Override
    public synchronized void close() {
        read();
        paths.forEach((node, path) -> ports.callIfThere(node, "DELETE", path));
        paths.clear();
    }

    private void read() {
        paths.forEach((node, path) -> {
            Optional<Map<String, Object>> more = ports.callIfThere(node, "GET", path + "?wait_ms=0");
            if (more.isEmpty()) {
                unread.add(node);
                return;
            }
            unread.remove(node);
            for (Object event : (List<?>) more.get().get("events")) events.add(new Event(event));
            dropped += (Long) more.get().get("dropped");
        });
    }
}
