package io.odradek.junit;

import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.Odradek;
import io.odradek.Options;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Behind {@link OdradekTest}. Nested classes share the broker of the class around them. */
final class OdradekExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    /** Test runners print the suppressed exceptions of a failure, and have no other common place for it. */
    private static final class BrokerLog extends Exception {
        private static final long serialVersionUID = 1;
        private static final int LINES = 100;

        BrokerLog(String log) {
            super(lastLines(log), null, false, false);
        }

        private static String lastLines(String log) {
            List<String> lines = log.lines().collect(Collectors.toList());
            return "the log of Odradek\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
        }
    }

    private static final class Running {
        final Odradek odradek;
        final OdradekTest.Cleanup cleanup;
        int logBeforeTest;

        Running(OdradekTest options) {
            odradek = options.brokers() == 1 ? configure(Broker.builder(), options).start() : configure(Cluster.builder(options.brokers()), options).start();
            cleanup = options.cleanup();
        }
    }

    private static final Namespace NAMESPACE = Namespace.create(OdradekExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        running(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Running running = running(context);
        running.logBeforeTest = running.odradek.log().length();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Running running = running(context);
        context.getExecutionException().ifPresent(failure -> {
            StringBuilder log = new StringBuilder(running.odradek.log());
            failure.addSuppressed(new BrokerLog(log.insert(Math.min(running.logBeforeTest, log.length()), "--- this test begins here ---\n").toString()));
        });
        if (running.cleanup == OdradekTest.Cleanup.RESET) running.odradek.reset();
        if (running.cleanup == OdradekTest.Cleanup.EMPTY_TOPICS) running.odradek.emptyTopics();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Running running = context.getStore(NAMESPACE).remove(context.getUniqueId(), Running.class);
        if (running != null) running.odradek.close();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return Odradek.class.isAssignableFrom(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Odradek odradek = running(context).odradek;
        if (parameter.getParameter().getType().isInstance(odradek)) return odradek;
        throw new ParameterResolutionException("this @OdradekTest starts a " + odradek.getClass().getSimpleName() + ": change the parameter's type, or `brokers`");
    }

    private static Running running(ExtensionContext context) {
        for (ExtensionContext each = context; each != null; each = each.getParent().orElse(null)) {
            OdradekTest options = AnnotationSupport.findAnnotation(each.getElement(), OdradekTest.class).orElse(null);
            if (options == null) continue;
            ExtensionContext.Store store = each.getStore(NAMESPACE);
            if (store.get(each.getUniqueId()) == null) store.put(each.getUniqueId(), new Running(options));
            return store.get(each.getUniqueId(), Running.class);
        }
        throw new ExtensionConfigurationException("no class around " + context.getDisplayName() + " has @OdradekTest");
    }

    private static <B extends Options<B>> B configure(B builder, OdradekTest options) {
        builder.topics(options.topics());
        for (String setting : options.settings()) {
            String[] parts = setting.split("=", 2);
            if (parts.length < 2) throw new ExtensionConfigurationException("the setting \"" + setting + "\" has no \"=\": write name=value");
            builder.set(parts[0].trim(), parts[1].trim());
        }
        if (!options.seed().isEmpty()) builder.seed(options.seed());
        if (options.secure()) builder.secure();
        if (options.schemaRegistry()) builder.schemaRegistry();
        if (!options.asVersion().isEmpty()) builder.asVersion(options.asVersion());
        return builder;
    }
}
