package io.odradek.junit;

import io.odradek.Broker;
import io.odradek.Cluster;
import io.odradek.Odradek;
import io.odradek.Options;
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

/** Gives each class with {@link OdradekTest} an {@link OdradekExtension}. Nested classes share that of the class around them. */
final class AnnotationExtension implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(AnnotationExtension.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        extensionOf(context).beforeAll(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        extensionOf(context).beforeEach(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        extensionOf(context).afterEach(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        extensionOf(context).afterAll(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return Odradek.class.isAssignableFrom(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Odradek odradek = extensionOf(context).get();
        if (parameter.getParameter().getType().isInstance(odradek)) return odradek;
        throw new ParameterResolutionException("this @OdradekTest starts a " + odradek.getClass().getSimpleName() + ": change the parameter's type, or `brokers`");
    }

    private static OdradekExtension<?> extensionOf(ExtensionContext context) {
        for (ExtensionContext each = context; each != null; each = each.getParent().orElse(null)) {
            OdradekTest options = AnnotationSupport.findAnnotation(each.getElement(), OdradekTest.class).orElse(null);
            if (options == null) continue;
            return each.getStore(NAMESPACE).getOrComputeIfAbsent(each.getUniqueId(), id -> create(options).cleanup(options.cleanup()), OdradekExtension.class);
        }
        throw new ExtensionConfigurationException("no class around " + context.getDisplayName() + " has @OdradekTest");
    }

    private static OdradekExtension<?> create(OdradekTest options) {
        if (options.brokers() == 1) return OdradekExtension.of(configure(Broker.builder(), options));
        return OdradekExtension.of(configure(Cluster.builder(options.brokers()), options));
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
        if (options.restProxy()) builder.restProxy();
        if (!options.asVersion().isEmpty()) builder.asVersion(options.asVersion());
        return builder;
    }
}
