package io.odradek;

import java.lang.reflect.Array;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What the builders of {@link Broker} and {@link Cluster} share. */
public abstract class Options<B extends Options<B>> {
    static final String TOPICS = "odradek.create.topics";

    final Map<String, String> settings = new LinkedHashMap<>();
    boolean isSecure;
    boolean hasRegistry;
    boolean hasRestProxy;
    Path seed;
    private boolean isStrict = true;
    private String logLevel = "info";
    private String release;

    Options() {}

    abstract B self();

    /** Topics that exist when the start returns: {@code name[:partitions[:replicas[:cleanup.policy]]]}. */
    public B topics(String... topics) {
        for (String topic : topics) set(TOPICS, topic);
        return self();
    }

    /** A topic that exists when the start returns. For configs, see {@link Odradek#createTopic(String, int, Map)}. */
    public B topic(String name, int partitions) {
        if (!name.matches("[\\w.-]+")) throw new IllegalArgumentException("a topic's name has only letters, digits, '.', '_' and '-', unlike \"" + name + "\"");
        return topics(name + ":" + partitions);
    }

    /** A broker property, over those of {@code odradek dev}. A collection or an array becomes a list with commas, and a class its name. */
    public B set(String name, Object value) {
        settings.merge(name, textOf(name, value), (old, given) -> name.equals(TOPICS) ? old + ";" + given : given);
        return self();
    }

    public B settings(Map<String, ?> settings) {
        settings.forEach(this::set);
        return self();
    }

    /** A folder with the data that it has at the start and after a reset. A relative path begins at the working directory. */
    public B seed(Path folder) {
        if (folder.toString().isEmpty()) throw new IllegalArgumentException("the seed is empty: give it the path of a folder, or leave it out");
        seed = folder.toAbsolutePath();
        return self();
    }

    public B seed(String folder) {
        return seed(Path.of(folder));
    }

    /** With TLS and a login, which {@link Odradek#clientProperties} has. */
    public B secure() {
        isSecure = true;
        return self();
    }

    /** With a schema registry, at {@link Odradek#schemaRegistryUrl}. */
    public B schemaRegistry() {
        hasRegistry = true;
        return self();
    }

    /** With a REST proxy, at {@link Odradek#restProxyUrl}. */
    public B restProxy() {
        hasRestProxy = true;
        return self();
    }

    /** By default an unknown property, or a topic that cannot be created, fails the start. With false it is only logged. */
    public B strict(boolean isStrict) {
        this.isStrict = isStrict;
        return self();
    }

    /** One of trace, debug, info (the default), warn, error and off. */
    public B logLevel(String level) {
        logLevel = level;
        return self();
    }

    /** The release of Apache Kafka that it acts as, such as "2.8". */
    public B asVersion(String release) {
        this.release = release;
        return self();
    }

    static String textOf(String name, Object value) {
        Objects.requireNonNull(value, () -> "the setting " + name + " is null: give it a value, or leave it out");
        if (value instanceof Class) return ((Class<?>) value).getName();
        if (value instanceof char[]) return new String((char[]) value);
        if (value instanceof Collection) return textOf(name, ((Collection<?>) value).toArray());
        if (!value.getClass().isArray()) return value.toString();
        return IntStream.range(0, Array.getLength(value)).mapToObj(at -> textOf(name, Array.get(value, at))).collect(Collectors.joining(","));
    }

    List<String> flags() {
        List<String> flags = new ArrayList<>(List.of("--test", "--log-level", logLevel));
        if (isSecure) flags.add("--secure");
        if (isStrict) flags.add("--strict");
        if (release != null) flags.addAll(List.of("--as-version", release));
        if (seed != null) flags.addAll(List.of("--seed", seed.toString()));
        return flags;
    }
}
