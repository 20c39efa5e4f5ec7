package io.odradek.spring;

import io.odradek.Odradek;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/** Applies the attributes of an {@link EmbeddedOdradek}, with or without a Spring context. */
record Attributes(EmbeddedOdradek given) {
    // @EmbeddedKafka takes each separator of a properties file.
    private static final Pattern PROPERTY = Pattern.compile("([^\\s=:]+)\\s*[\\s=:]\\s*(.*)", Pattern.DOTALL);

    /** Returns a broker that has not started yet. */
    OdradekKafkaBroker newBroker(UnaryOperator<String> placeholders) {
        warnOfZooKeeper();
        String[] topics = Stream.of(given.topics()).map(placeholders).toArray(String[]::new);
        OdradekKafkaBroker broker = new OdradekKafkaBroker(count(), given.partitions(), topics).adminTimeout(given.adminTimeout());
        if (Arrays.stream(given.ports()).anyMatch(port -> port != 0)) broker.kafkaPorts(given.ports());
        if (!given.bootstrapServersProperty().isBlank()) broker.brokerListProperty(placeholders.apply(given.bootstrapServersProperty()));
        if (!given.seed().isEmpty()) broker.seed(placeholders.apply(given.seed()));
        if (!given.asVersion().isEmpty()) broker.asVersion(placeholders.apply(given.asVersion()));
        if (given.secure()) broker.secure();
        if (given.schemaRegistry()) broker.schemaRegistry();
        if (given.restProxy()) broker.restProxy();
        if (!given.controlledShutdown()) broker.brokerProperty("controlled.shutdown.enable", false);
        if (!given.brokerPropertiesLocation().isBlank()) {
            Properties file = load(placeholders.apply(given.brokerPropertiesLocation()));
            for (String name : file.stringPropertyNames()) broker.brokerProperty(name, placeholders.apply(file.getProperty(name)));
        }
        for (String property : given.brokerProperties()) set(broker, placeholders.apply(property));
        for (String property : given.settings()) set(broker, placeholders.apply(property));
        return broker;
    }

    void beforeFirstTest(Odradek odradek) {
        if (given.cleanup() != EmbeddedOdradek.Cleanup.KEEP_TOPICS_AND_SCHEMAS) return;
        odradek.keepTopics();
        odradek.keepSchemas();
    }

    void cleanUp(Odradek odradek) {
        switch (given.cleanup()) {
            case RESET, KEEP_TOPICS_AND_SCHEMAS -> odradek.reset();
            case EMPTY_TOPICS -> odradek.emptyTopics();
            case NONE -> {}
        }
    }

    private int count() {
        if (given.brokers() == 1) return given.count();
        if (given.count() == 1 || given.count() == given.brokers()) return given.brokers();
        throw new IllegalArgumentException("@EmbeddedOdradek has count = " + given.count() + " and brokers = " + given.brokers() + ": give only one of them");
    }

    private void warnOfZooKeeper() {
        if (given.kraft() && given.zookeeperPort() == 0 && given.zkConnectionTimeout() == 0 && given.zkSessionTimeout() == 0) return;
        System.getLogger("io.odradek").log(System.Logger.Level.WARNING,
                "@EmbeddedOdradek starts no ZooKeeper, so kraft = false, zookeeperPort, zkConnectionTimeout and zkSessionTimeout have no effect: remove them");
    }

    private static void set(OdradekKafkaBroker broker, String property) {
        if (property.isBlank()) return;
        Matcher parts = PROPERTY.matcher(property.trim());
        if (!parts.matches()) throw new IllegalArgumentException("the broker property \"" + property + "\" lacks a name or a value: write name=value");
        broker.brokerProperty(parts.group(1), parts.group(2));
    }

    private static Properties load(String location) {
        try {
            return PropertiesLoaderUtils.loadProperties(new DefaultResourceLoader().getResource(location));
        } catch (IOException error) {
            throw new UncheckedIOException("brokerPropertiesLocation \"" + location + "\" cannot be read: " + error.getMessage(), error);
        }
    }
}
