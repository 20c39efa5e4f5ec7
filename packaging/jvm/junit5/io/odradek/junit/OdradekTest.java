package io.odradek.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test class a broker of its own. Tests, constructors and lifecycle methods take it as a parameter of type {@code Broker}, {@code Cluster} or
 * {@code Odradek}. The failure of a test has the broker's log. Classes may run in parallel; the tests of one class take turns.
 *
 * @see OdradekExtension
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(AnnotationExtension.class)
@TestMethodOrder(SameThreadOrderer.class)
public @interface OdradekTest {
    /** What happens after each test. */
    enum Cleanup {
        /** Everything is as at the start. What {@code @BeforeAll} has created is gone after the first test. */
        RESET,
        /** Only records and faults go: for an application that runs through all tests. */
        EMPTY_TOPICS,
        /** Each test finds what the last one has left. */
        NONE,
        /** As {@link #RESET}, but the topics of {@code @BeforeAll} come back empty, and all schemas stay. */
        KEEP_TOPICS_AND_SCHEMAS
    }

    /** {@code name[:partitions[:replicas[:cleanup.policy]]]} */
    String[] topics() default {};

    /** A folder with the data that it has at the start and after a reset, such as "src/test/resources/seed". */
    String seed() default "";

    /** Broker properties, as {@code name=value}. */
    String[] settings() default {};

    /** More than one make a {@code Cluster}. */
    int brokers() default 1;

    /** With TLS and a login. */
    boolean secure() default false;

    /** With a schema registry, at {@code schemaRegistryUrl()}. */
    boolean schemaRegistry() default false;

    /** With a REST proxy, at {@code restProxyUrl()}. */
    boolean restProxy() default false;

    /** The release of Apache Kafka that it acts as, such as "2.8". */
    String asVersion() default "";

    /** What happens after each test. */
    Cleanup cleanup() default Cleanup.RESET;
}
