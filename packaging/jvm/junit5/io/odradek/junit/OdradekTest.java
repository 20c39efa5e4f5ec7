package io.odradek.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Gives a test class a broker of its own. Tests, constructors and lifecycle methods take it as a parameter of type {@code Broker}, {@code Cluster} or
 * {@code Odradek}. The failure of a test has the broker's log.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(OdradekExtension.class)
@Execution(ExecutionMode.SAME_THREAD) // its tests share the broker
public @interface OdradekTest {
    /** What happens after each test. */
    enum Cleanup {
        /** Everything is as at the start. */
        RESET,
        /** Only records and faults go: for an application that runs through all tests. */
        EMPTY_TOPICS,
        NONE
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

    /** The release of Apache Kafka that it acts as, such as "2.8". */
    String asVersion() default "";

    Cleanup cleanup() default Cleanup.RESET;
}
