package org.apache.kafka.common.test;

import java.nio.file.Path;

/** Takes the place of Apache Kafka's class of this name, as far as Spring Kafka 4 uses it. See {@link KafkaClusterTestKit}. */
public final class TestKitNodes {
    /** Spring asks for nodes that are both broker and controller, which Odradek's are. */
    public static final class Builder {
        private int brokers = 1;

        /** Spring Kafka 4.2 creates this folder and deletes it again. Odradek's nodes keep nothing in it. */
        public Builder setBaseDirectory(Path directory) {
            return this;
        }

        public Builder setCombined(boolean isCombined) {
            if (!isCombined) throw new UnsupportedOperationException("odradek-spring starts only nodes that are both broker and controller");
            return this;
        }

        public Builder setNumBrokerNodes(int count) {
            brokers = count;
            return this;
        }

        /** The first three brokers are controllers, whatever this says. */
        public Builder setNumControllerNodes(int count) {
            return this;
        }

        public TestKitNodes build() {
            return new TestKitNodes(brokers);
        }
    }

    final int brokers;

    private TestKitNodes(int brokers) {
        this.brokers = brokers;
    }
}
