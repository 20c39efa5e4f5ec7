package io.odradek.junit;

import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.Odradek;
import io.odradek.junit.OdradekTest.Cleanup;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Does what {@link OdradekTest} does, with a builder. So settings can be computed, and static methods such as Spring's {@code @DynamicPropertySource}
 * reach the broker.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final OdradekExtension&lt;Broker&gt; KAFKA = OdradekExtension.of(Broker.builder().topic("orders", 3));
 * </pre>
 *
 * <p>In a static field it has one broker for the class, and in an instance field one for each test. Tests that share a broker take turns.
 *
 * @param <T> {@link Broker} or {@link Cluster}
 */
public final class OdradekExtension<T extends Odradek> implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private final Class<T> type;
    private final Supplier<T> starter;
    private final Namespace namespace = Namespace.create(this);
    private final Lock turn = new ReentrantLock(true); // held from beforeEach to afterEach
    private volatile Cleanup cleanup = Cleanup.RESET;

    // Guarded by this.
    private final Set<String> classes = new HashSet<>(); // the ids of those that are running
    private boolean keepsRunning;
    private boolean isSetupKept;
    private T odradek;

    private OdradekExtension(Class<T> type, Supplier<T> starter) {
        this.type = type;
        this.starter = starter;
    }

    /** Returns an extension that starts one broker. */
    public static OdradekExtension<Broker> of(Broker.Builder builder) {
        return new OdradekExtension<>(Broker.class, builder::start);
    }

    /** Returns an extension that starts a cluster. */
    public static OdradekExtension<Cluster> of(Cluster.Builder builder) {
        return new OdradekExtension<>(Cluster.class, builder::start);
    }

    /** Sets what happens after each test. The default is {@link Cleanup#RESET}. */
    public OdradekExtension<T> cleanup(Cleanup cleanup) {
        this.cleanup = Objects.requireNonNull(cleanup);
        return this;
    }

    /** Lets the broker run until the JVM ends: for a field that several classes share with one cached Spring context. */
    public synchronized OdradekExtension<T> keepRunning() {
        keepsRunning = true;
        return this;
    }

    /** Returns the broker or the cluster, and starts it if JUnit has not done so yet. */
    public synchronized T get() {
        if (odradek == null) odradek = starter.get();
        return odradek;
    }

    /** Short for {@code get().bootstrapServers()}. */
    public String bootstrapServers() {
        return get().bootstrapServers();
    }

    /** Short for {@code get().schemaRegistryUrl()}. */
    public String schemaRegistryUrl() {
        return get().schemaRegistryUrl();
    }

    /** Short for {@code get().restProxyUrl()}. */
    public String restProxyUrl() {
        return get().restProxyUrl();
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        classes.add(context.getUniqueId());
        isSetupKept = false;
        get();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        int logPosition = 0;
        turn.lock();
        try {
            logPosition = get().logPosition();
            if (cleanup == Cleanup.KEEP_TOPICS_AND_SCHEMAS) keepSetup();
        } finally {
            context.getStore(namespace).put(context.getUniqueId(), logPosition);
        }
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        // Null if another extension has failed before this one's beforeEach.
        Integer logPosition = context.getStore(namespace).remove(context.getUniqueId(), Integer.class);
        try {
            if (odradek != null && logPosition != null) context.getExecutionException().ifPresent(failure -> odradek.addLogTo(failure, logPosition));
            closeIfUnused();
            if (odradek == null || logPosition == null) return;
            if (cleanup == Cleanup.RESET || cleanup == Cleanup.KEEP_TOPICS_AND_SCHEMAS) odradek.reset();
            if (cleanup == Cleanup.EMPTY_TOPICS) odradek.emptyTopics();
        } finally {
            if (logPosition != null) turn.unlock();
        }
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        classes.remove(context.getUniqueId());
        try {
            if (odradek != null) context.getExecutionException().ifPresent(odradek::addLogTo);
        } finally {
            closeIfUnused();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> wanted = parameter.getParameter().getType();
        return wanted == type || wanted == Odradek.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return get();
    }

    private synchronized void keepSetup() {
        if (isSetupKept) return;
        odradek.keepTopics();
        odradek.keepSchemas();
        isSetupKept = true;
    }

    private void closeIfUnused() {
        if (odradek == null || keepsRunning || !classes.isEmpty()) return;
        T unused = odradek;
        odradek = null;
        unused.close();
    }
}
