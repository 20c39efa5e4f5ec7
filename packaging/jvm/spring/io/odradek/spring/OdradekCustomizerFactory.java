package io.odradek.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Behind {@link EmbeddedOdradek}; META-INF/spring.factories names it. */
class OdradekCustomizerFactory implements ContextCustomizerFactory {
    /** Tests with equal annotations share a context, and so its broker. */
    private record Customizer(EmbeddedOdradek options) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            ConfigurableEnvironment environment = context.getEnvironment();
            String[] topics = Stream.of(options.topics()).map(environment::resolvePlaceholders).toArray(String[]::new);
            OdradekKafkaBroker broker = new OdradekKafkaBroker(options.count(), options.partitions(), topics);
            if (options.ports().length > 0) broker.kafkaPorts(options.ports());
            if (!options.seed().isEmpty()) broker.seed(environment.resolvePlaceholders(options.seed()));
            for (String property : options.brokerProperties()) {
                String[] parts = environment.resolvePlaceholders(property).split("=", 2);
                if (parts.length < 2) throw new IllegalArgumentException("the broker property \"" + property + "\" has no \"=\": write name=value");
                broker.brokerProperties(Map.of(parts[0].trim(), parts[1].trim()));
            }
            broker.start();

            // Not system properties: another context, with another broker, would replace them.
            Map<String, Object> addresses = new HashMap<>();
            addresses.put(EmbeddedKafkaBroker.SPRING_EMBEDDED_KAFKA_BROKERS, broker.getBrokersAsString());
            addresses.put(options.bootstrapServersProperty(), broker.getBrokersAsString());
            environment.getPropertySources().addFirst(new MapPropertySource("odradek", addresses));
            GenericApplicationContext beans = (GenericApplicationContext) context;
            beans.registerBean(EmbeddedKafkaBroker.BEAN_NAME, OdradekKafkaBroker.class, () -> broker);
            beans.getBeanFactory().registerSingleton("odradek", broker.odradek());
        }
    }

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        EmbeddedOdradek options = TestContextAnnotationUtils.findMergedAnnotation(testClass, EmbeddedOdradek.class);
        return options == null ? null : new Customizer(options);
    }
}
