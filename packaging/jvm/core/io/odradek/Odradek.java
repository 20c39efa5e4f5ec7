package io.odradek;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Brokers for tests, and their controls. {@link Broker} and {@link Cluster} start their own; {@link #attach} takes others. */
public class Odradek implements AutoCloseable {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(15);

    final Ports ports;
    final ClientPool clients = new ClientPool();
    /** Where {@link TypedRecords#next} goes on: offsets by topic and partition. */
    final Map<String, Map<Integer, Long>> positions = new ConcurrentHashMap<>();
    private final Map<String, Object> resetMembers = new ConcurrentHashMap<>(); // of the request
    private final List<Tap> taps = new CopyOnWriteArrayList<>(); // since the last reset
    private volatile String bootstrapServers;
    private volatile Login login;
    private volatile String registryUrl;
    private volatile String restProxyUrl;
    private volatile Attachment attachment; // with ODRADEK_FIXTURES=attach, until close()
    private volatile boolean isClosed;

    Odradek(int firstNode) {
        ports = new Ports(firstNode);
    }

    /**
     * Brokers that run with {@code odradek dev --test} or {@code odradek up --test}. With ODRADEK_FIXTURES=attach, builders and annotations attach, too.
     *
     * @param httpUrls one for each broker, such as "http://localhost:9644"
     */
    public static Odradek attach(String bootstrapServers, String... httpUrls) {
        Odradek attached = new Odradek(1);
        attached.bootstrapServers = bootstrapServers;
        attached.ports.open(Stream.of(httpUrls).map(url -> url.replaceAll("/$", "")).collect(Collectors.toList()));
        for (int node : attached.ports.running()) {
            if (attached.ports.callIfThere(node, "GET", "node").isEmpty()) throw new OdradekException(httpUrls[node - 1] + " is not Odradek's HTTP port");
        }
        return attached;
    }

    void onStart(String bootstrapServers, Program program) {
        open(bootstrapServers, program.httpUrls(), program.login(), program.registryUrl(), program.restProxyUrls());
    }

    /** Takes and resets the running brokers, in place of a start with these arguments. */
    void attachAs(List<String> arguments) {
        if (attachment != null) return;
        attachment = new Attachment(arguments);
        try {
            open(attachment.bootstrapServers, attachment.httpUrls, attachment.login, attachment.registryUrl, attachment.restProxyUrl);
            resetMembers.put("fixture", arguments); // the broker compares itself with them before it deletes anything
            reset();
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private void open(String bootstrapServers, List<String> httpUrls, Login login, String registryUrl, String restProxyUrls) {
        this.bootstrapServers = bootstrapServers;
        this.login = login;
        this.registryUrl = registryUrl;
        this.restProxyUrl = restProxyUrls == null ? null : restProxyUrls.split(",")[0];
        isClosed = false;
        ports.open(httpUrls);
        if (login != null) ports.logIn(login.user(), login.password());
    }

    /** The advertised addresses. They stay the same through restarts. */
    public String bootstrapServers() {
        return bootstrapServers;
    }

    /** The port for clients; in a cluster, that of the first broker. */
    public int port() {
        return ports().get(0);
    }

    /** The ports for clients, one for each broker. */
    public List<Integer> ports() {
        return Stream.of(bootstrapServers.split(",")).map(each -> Integer.valueOf(each.replaceAll(".*:", "").trim())).collect(Collectors.toList());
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

    /** Of a cluster: that of the first broker. */
    public String restProxyUrl() {
        if (restProxyUrl == null) throw new OdradekException("there is no REST proxy: start it with restProxy()");
        return restProxyUrl;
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

    /** Sends and reads records. Needs kafka-clients on the class path. */
    public Records records() {
        return new Records(this, null, Map.of());
    }

    /** Waits for a consumer group, and stages its events: {@code group("billing").awaitCaughtUp()}. It need not exist yet. Needs kafka-clients on the class path. */
    public Group group(String id) {
        return new Group(ports, id, null);
    }

    /** The topics, the groups with the reasons why they may read nothing, and the open transactions; or, within 3 s, why these are not known. */
    public String summary() {
        return ports.summary(Map.of());
    }

    /** Creates a topic with the default configs. */
    public void createTopic(String name, int partitions) {
        createTopic(name, partitions, Map.of());
    }

    /**
     * Creates a topic with the default replication factor, and returns when its partitions have leaders. Needs kafka-clients on the class path.
     *
     * @throws OdradekException if the topic exists, or a config is wrong
     */
    public void createTopic(String name, int partitions, Map<String, ?> configs) {
        records().createTopic(name, partitions, configs);
    }

    /** Makes requests of an API fail, such as "produce", "offset-commit" or "any": {@code fault("produce").error("…").times(3).inject()}. */
    public Fault.Builder fault(String api) {
        return new Fault.Builder(ports, api);
    }

    /** Makes requests of an API fail. */
    public Fault.Builder fault(ApiKey api) {
        return fault(api.name());
    }

    public void clearFaults() {
        ports.warnOfDownNodes("it keeps its faults if it only hangs");
        for (int node : ports.running()) ports.callIfThere(node, "DELETE", "faults");
    }

    /** Records the requests of these APIs, or of all, and their responses: {@code tap("produce").open()}. A reset closes it. */
    public Tap.Builder tap(String... apis) {
        return new Tap.Builder(ports, taps, apis);
    }

    /** Records the requests of these APIs, and their responses. */
    public Tap.Builder tap(ApiKey api, ApiKey... more) {
        return tap(Stream.concat(Stream.of(api), Stream.of(more)).map(ApiKey::name).toArray(String[]::new));
    }

    /** As if so much time had passed in which no client said anything. What is due has happened when this returns. */
    public void advanceClock(Duration duration) {
        ports.warnOfDownNodes("its clock does not advance");
        clients.clear();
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

    /** Later resets bring back the topics that exist now: with their partitions, replication factor and configs, but without their records. */
    public void keepTopics() {
        requireOpen();
        onController(node -> resetMembers.putAll(ports.get(node, "reset/topics")));
    }

    /** Later resets leave the schema registry as it is, so the ids that serializers remember stay valid. */
    public void keepSchemas() {
        resetMembers.put("keep_schemas", true);
    }

    /**
     * Topics, records, schemas, groups, configs, faults and the clock are as at the start, except for {@link #keepTopics} and {@link #keepSchemas}.
     * It starts what has ended or hangs.
     */
    public void reset() {
        Waits.despiteInterrupt(this::forgetEndedContainer);
        clean(() -> onController(this::resetBy));
    }

    /** Deletes only records and faults. Topics, schemas, offsets and the members of groups stay, so a running application notices nothing. */
    public void emptyTopics() {
        clean(() -> ports.running().forEach(node -> ports.post(node, "empty", Map.of())));
    }

    /** What the brokers have written, over all restarts. Empty for attached ones. */
    public String log() {
        return "";
    }

    /** The present end of the log. Take it before a test, for {@link #addLogTo(Throwable, int)}. */
    public int logPosition() {
        return log().length();
    }

    /** Adds the last 100 lines of the log and the {@link #summary} to a failure, as a suppressed exception. */
    public void addLogTo(Throwable failure) {
        addTo(failure, log());
    }

    /** As {@link #addLogTo(Throwable)}, and marks the {@link #logPosition} at which the test began. */
    public void addLogTo(Throwable failure, int position) {
        StringBuilder log = new StringBuilder(log());
        if (log.length() > 0) log.insert(Math.min(position, log.length()), "--- this test begins here ---\n");
        addTo(failure, log.toString());
    }

    private void addTo(Throwable failure, String log) {
        String summary = isClosed ? "" : summary();
        // A wait that has timed out has told it already.
        if (failure instanceof OdradekException && failure.getMessage().contains(summary)) summary = "";
        if (!log.isEmpty() || !summary.isEmpty()) failure.addSuppressed(new BrokerLog(log, summary));
    }

    /** Ends the brokers that this has started, and removes their data. */
    @Override
    public void close() {
        clients.clear();
        closeTaps();
    }

    /** The close() of a broker or a cluster. */
    void closeWith(Program program) {
        isClosed = true;
        clients.clear();
        positions.clear();
        resetMembers.clear();
        try {
            if (attachment != null || program.runs()) closeTaps();
        } finally {
            ports.open(List.of());
            if (attachment != null) attachment.release();
            attachment = null;
            Waits.despiteInterrupt(program::close);
        }
    }

    /** Lets {@link #revive} start a new container. */
    void forgetEndedContainer() {}

    /** Prepares a reset: starts what has ended or hangs, and passes on changed files. */
    void revive() {}

    void requireOpen() {
        if (isClosed) throw new OdradekException("the broker is closed: start() it again, or use stop() for a broker that a reset should start");
    }

    /** Called before a process is ended, paused or started again. */
    void prepareTo(String verb) {
        if (attachment != null) {
            throw new OdradekException("ODRADEK_FIXTURES=attach cannot " + verb + " a broker that it has not started: run this test with program or container");
        }
        clients.clear();
    }

    private void clean(Runnable deletion) {
        requireOpen();
        Waits.despiteInterrupt(() -> {
            clients.clear();
            revive();
            closeTaps(); // a broker has room for 8
            deletion.run();
            positions.clear();
        });
    }

    private void closeTaps() {
        for (Tap tap : taps) tap.close();
        taps.clear();
    }

    /** The active controller changes the metadata, and then the others wait for them. */
    private void resetBy(int controller) {
        Object offset = ports.post(controller, "reset", resetMembers).get("offset");
        for (int other : ports.running()) {
            if (other != controller) ports.post(other, "reset", Map.of("offset", offset));
        }
    }

    private void onController(IntConsumer call) {
        if (Waits.until(ELECTION_TIMEOUT, 50, () -> ports.running().stream().anyMatch(node -> callIfController(node, call)))) return;
        throw new OdradekException("none of the brokers has been the active controller for " + ELECTION_TIMEOUT.toSeconds() + " s");
    }

    private static boolean callIfController(int node, IntConsumer call) {
        try {
            call.accept(node);
            return true;
        } catch (OdradekException refusal) {
            if (refusal.error().equals("NOT_CONTROLLER")) return false;
            throw refusal;
        }
    }
}
