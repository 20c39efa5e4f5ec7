package io.odradek.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives the context of a Spring test a broker, as {@code @EmbeddedKafka} does, whose attributes it has. The context gets two beans: an
 * {@link OdradekKafkaBroker}, and its {@code Odradek} with the controls.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
public @interface EmbeddedOdradek {
    /** Of brokers. */
    int count() default 1;

    /** One for each broker; by default any free ones. */
    int[] ports() default {};

    /** Of each topic. */
    int partitions() default 2;

    /** They may have placeholders, as {@link #brokerProperties} may. */
    String[] topics() default {};

    /** A folder with the data that it has at the start and after a reset, such as "src/test/resources/seed". It may have placeholders. */
    String seed() default "";

    /** As {@code name=value}. */
    String[] brokerProperties() default {};

    /** The property of the context that gets the addresses. So does {@code spring.embedded.kafka.brokers}. */
    String bootstrapServersProperty() default "spring.kafka.bootstrap-servers";
}
