package io.odradek.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.core.annotation.AliasFor;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/**
 * Gives a test class a broker. It has the attributes of {@code @EmbeddedKafka} and of {@code @OdradekTest}. The failure of a test has the broker's log.
 *
 * <p>A Spring context gets two beans: an {@link OdradekKafkaBroker}, and its {@code Odradek} with the controls. The context also resolves placeholders in
 * the attributes. A JUnit class without a context takes the two as parameters.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(NoContextExtension.class)
public @interface EmbeddedOdradek {
    /** What happens after each test. */
    enum Cleanup {
        /** Everything is as at the broker's start. */
        RESET,
        /** A reset that keeps the schemas, and the topics that existed before the first test of the class. */
        KEEP_TOPICS_AND_SCHEMAS,
        /** Only records and faults are deleted, so the listeners of an application keep running. */
        EMPTY_TOPICS,
        NONE
    }

    /** The number of brokers. */
    @AliasFor("value")
    int count() default 1;

    /** Another name for {@link #count}. */
    @AliasFor("count")
    int value() default 1;

    /** The name of {@link #count} in {@code @OdradekTest}. */
    int brokers() default 1;

    /** One port for each broker. By default, and for 0, a broker takes any free port. */
    int[] ports() default {};

    /** The number of partitions of a topic that does not give its own. */
    int partitions() default 2;

    /** {@code name[:partitions[:replicas[:cleanup.policy]]]} */
    String[] topics() default {};

    /** A folder with the data that the broker has at the start and after a reset, such as "src/test/resources/seed". */
    String seed() default "";

    /** Broker properties, as {@code name=value}. They override those of {@link #brokerPropertiesLocation}. */
    String[] brokerProperties() default {};

    /** The name of {@link #brokerProperties} in {@code @OdradekTest}. If both set a property, this one wins. */
    String[] settings() default {};

    /** A resource with broker properties, such as "classpath:broker.properties". */
    String brokerPropertiesLocation() default "";

    /** The property that gets the brokers' addresses. So does {@code spring.embedded.kafka.brokers}. */
    String bootstrapServersProperty() default OdradekKafkaBroker.BOOTSTRAP_SERVERS;

    /** Turns on TLS and a login. The context gets what clients need as {@code spring.kafka.properties.*}. */
    boolean secure() default false;

    /** Starts a schema registry. The context gets its URL as {@code spring.kafka.properties.schema.registry.url} and {@code odradek.schema.registry.url}. */
    boolean schemaRegistry() default false;

    /** Starts a REST proxy, at {@code odradek().restProxyUrl()} of the broker. */
    boolean restProxy() default false;

    /** The release of Apache Kafka that the broker acts as, such as "2.8". */
    String asVersion() default "";

    /** What happens after each test; by default nothing, as with {@code @EmbeddedKafka}. */
    Cleanup cleanup() default Cleanup.NONE;

    /** The seconds that {@code addTopics} may take. */
    int adminTimeout() default EmbeddedKafkaBroker.DEFAULT_ADMIN_TIMEOUT;

    /** Whether a broker hands over its partitions before it stops: {@code controlled.shutdown.enable}. */
    boolean controlledShutdown() default true;

    /** Odradek always uses KRaft, so false gives a warning. */
    boolean kraft() default true;

    /** There is no ZooKeeper, so a value gives a warning. */
    int zookeeperPort() default 0;

    /** There is no ZooKeeper, so a value gives a warning. */
    int zkConnectionTimeout() default 0;

    /** There is no ZooKeeper, so a value gives a warning. */
    int zkSessionTimeout() default 0;
}
