package org.apache.kafka.common.test;

import io.odradek.Odradek;
import io.odradek.spring.OdradekKafkaBroker;
import java.util.Map;
import java.util.Properties;

/** Takes the place of Apache Kafka's class of this name, as far as Spring Kafka 4 uses it. So {@code @EmbeddedKafka} starts Odradek. */
public final class KafkaClusterTestKit implements AutoCloseable {
    /** Spring looks its methods up by name. */
    public static final class Builder {
        private final OdradekKafkaBroker broker;

        public Builder(TestKitNodes nodes) {
            broker = new OdradekKafkaBroker(nodes.brokers, 1);
        }

        public Builder setConfigProp(String name, Object value) {
            broker.brokerProperties(Map.of(name, value.toString()));
            return this;
        }

        public KafkaClusterTestKit build() {
            return new KafkaClusterTestKit(broker);
        }
    }

    private final OdradekKafkaBroker broker;

    private KafkaClusterTestKit(OdradekKafkaBroker broker) {
        this.broker = broker;
    }

    /** The controls. */
    public Odradek odradek() {
        return broker.odradek();
    }

    /** The start does that. */
    public void format() {}

    public void startup() {
        broker.start();
    }

    /** They are ready when {@link #startup} returns. */
    public void waitForReadyBrokers() {}

    public String bootstrapServers() {
        return broker.getBrokersAsString().replace("127.0.0.1", "localhost"); // tests compare the text
    }

    public Properties clientProperties() {
        Properties properties = new Properties();
        properties.putAll(odradek().clientProperties());
        return properties;
    }

    @Override
    public void close() {
        broker.destroy();
    }
}
