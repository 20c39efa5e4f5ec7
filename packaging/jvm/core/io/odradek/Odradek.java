package io.odradek;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Brokers for tests, and their controls. {@link Broker} and {@link Cluster} start their own; {@link #attach} takes others. */
public class Odradek implements AutoCloseable {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(15);

    final Ports ports = new Ports();
    private final List<Tap> taps = new CopyOnWriteArrayList<>(); // since the last reset
    private volatile String bootstrapServers;
    private volatile Login login;
    private volatile String registryUrl;

    Odradek() {}

    /**
     * Brokers that run with {@code odradek dev --test} or {@code odradek up --test}, as in a container. This works on macOS and Windows, too.
     *
     * @param httpUrls one for each broker, such as "http://localhost:9644"
     */
    public static Odradek attach(String bootstrapServers, String... httpUrls) {
        Odradek attached = new Odradek();
        attached.bootstrapServers = bootstrapServers;
        attached.ports.open(Stream.of(httpUrls).map(url -> url.replaceAll("/$", "")).collect(Collectors.toList()));
        for (int node : attached.ports.running()) {
            if (attached.ports.callIfThere(node, "GET", "node").isEmpty()) throw new OdradekException(httpUrls[node - 1] + " is not Odradek's HTTP port");
        }
        return attached;
    }

    void onStart(String bootstrapServers, Program program) {
        this.bootstrapServers = bootstrapServers;
        login = program.login();
        registryUrl = program.registryUrl();
        ports.open(program.httpUrls());
        if (login != null) ports.logIn(login.user(), login.password());
    }

    /** They stay the same through restarts. */
    public String bootstrapServers() {
        return bootstrapServers;
    }

    /** Of the console and the JSON API, one for each broker. */
    public List<String> httpUrls() {
        return ports.urls();
    }

    /** For {@code schema.registry.url}. Of a cluster: one for each broker, separated by commas. */
    public String schemaRegistryUrl() {
        if (registryUrl == null) throw new OdradekException("there is no schema registry: start it with schemaRegistry()");
        return registryUrl;
    }

    public Optional<Login> login() {
        return Optional.ofNullable(login);
    }

    /** A new map with what a Kafka client needs to connect. */
    public Map<String, Object> clientProperties() {
        Map<String, Object> properties = new HashMap<>(Map.of("bootstrap.servers", bootstrapServers));
        login().ifPresent(each -> properties.putAll(Map.of(
                "security.protocol", "SASL_SSL",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", each.authority().toString(),
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", String.format("org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";",
                        each.user(), each.password()))));
        return properties;
    }

    /** For the controls, where the settings ask for a login. A secure broker needs none. */
    public void httpLogin(String user, String password) {
        ports.logIn(user, password);
    }

    /** Needs kafka-clients on the class path. */
    public Records records() {
        return new Records(this);
    }

    /** Makes requests of an API fail, such as "produce", "offset-commit" or "any": {@code fault("produce").error("…").times(3).inject()}. */
    public Fault.Builder fault(String api) {
        return new Fault.Builder(ports, api);
    }

    public void clearFaults() {
        ports.warnOfDownNodes("it keeps its faults if it only hangs");
        for (int node : ports.running()) ports.callIfThere(node, "DELETE", "faults");
    }

    /** Records the requests of these APIs, or of all, and their responses: {@code tap("produce").open()}. A reset closes it. */
    public Tap.Builder tap(String... apis) {
        return new Tap.Builder(ports, taps, apis);
    }

    /** As if so much time had passed in which no client said anything. What is due has happened when this returns. */
    public void advanceClock(Duration duration) {
        ports.warnOfDownNodes("its clock does not advance");
        List<Integer> advanced = new ArrayList<>();
        try {
            for (int node : ports.running()) {
                ports.post(node, "clock", Map.of("advance_ms", duration.toMillis()));
                advanced.add(node);
            }
        } catch (OdradekException failure) {
            if (advanced.isEmpty()) throw failure;
            throw new OdradekException(failure.getMessage() + "; only these nodes have advanced: " + advanced, failure);
        }
    }

    /** Topics, records, groups, configs, faults and the clock are as at the start. It starts what has ended or hangs. */
    public void reset() {
        prepareReset();
        if (!Waits.until(ELECTION_TIMEOUT, 50, () -> ports.running().stream().anyMatch(this::resetByController))) {
            throw new OdradekException("reset: none of the brokers has been the active controller for " + ELECTION_TIMEOUT.toSeconds() + " s");
        }
    }

    /** Deletes only records and faults. Topics, offsets and the members of groups stay, so a running application notices nothing. */
    public void emptyTopics() {
        prepareReset();
        for (int node : ports.running()) ports.post(node, "empty", Map.of());
    }

    /** What the brokers have written, over all restarts. Empty for attached ones. */
    public String log() {
        return "";
    }

    /** Ends the brokers that this has started, and removes their data. */
    @Override
    public void close() {
        closeTaps();
    }

    /** Starts what has ended or hangs. */
    void revive() {}

    private void prepareReset() {
        revive();
        closeTaps(); // a broker has room for 8
    }

    private void closeTaps() {
        for (Tap tap : taps) tap.close();
        taps.clear();
    }

    /** The active controller changes the metadata, and then the others wait for them. */
    private boolean resetByController(int node) {
        Object offset;
        try {
            offset = ports.post(node, "reset", Map.of()).get("offset");
        } catch (OdradekException refusal) {
            if (refusal.error().equals("NOT_CONTROLLER")) return false;
            throw refusal;
        }
        for (int other : ports.running()) {
            if (other != node) ports.post(other, "reset", Map.of("offset", offset));
        }
        return true;
    }
}
