package dev.store.spring.config;

import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.bootstrap.DefaultBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Finds the value of {@code store.enabled} before the first {@code store:} import is resolved.
 *
 * <p>Spring Boot resolves the imports of {@code application.yaml} before it reads profile-specific files and documents, so a
 * resolver cannot see a value that is set there. This class therefore lets Spring Boot load the local configuration once more,
 * into a copy of the environment, while {@link PreviewResolver} skips all remote imports. That happens only if the application has
 * a {@code store:} import, and only once: a refresh keeps the result.
 */
final class EnabledPreview {
    private static final Logger LOG = LoggerFactory.getLogger(EnabledPreview.class);
    private static final String PROPERTY = "store.enabled";

    /** The value in the local configuration, if it has one. */
    private record Result(Optional<Boolean> enabled) {}

    private EnabledPreview() {}

    /** Returns whether Store is enabled. A value from another remote import counts only if the local configuration has none. */
    static boolean isEnabled(ConfigDataLocationResolverContext context) {
        ConfigurableBootstrapContext bootstrap = context.getBootstrapContext();
        return (bootstrap.isRegistered(Result.class)
                        ? Objects.requireNonNull(bootstrap.get(Result.class)).enabled()
                        : Optional.<Boolean>empty())
                .or(() -> bind(context.getBinder()))
                .orElse(true);
    }

    /** Returns whether the context belongs to a preview. */
    static boolean isPreview(ConfigDataLocationResolverContext context) {
        return context.getBootstrapContext().isRegistered(EnabledPreview.class);
    }

    /** Prepares a preview, which runs when its result is first needed. */
    static void register(
            ConfigurableBootstrapContext bootstrap,
            ConfigurableEnvironment environment,
            SpringApplication application) {
        bootstrap.registerIfAbsent(Result.class, _ -> preview(environment, application));
    }

    private static Result preview(ConfigurableEnvironment environment, SpringApplication application) {
        ConfigurableEnvironment copy = new AbstractEnvironment() {};
        environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .forEach(copy.getPropertySources()::addLast);
        copy.setActiveProfiles(environment.getActiveProfiles());
        copy.setDefaultProfiles(environment.getDefaultProfiles());
        ConfigurableBootstrapContext marked = new DefaultBootstrapContext();
        marked.register(EnabledPreview.class, _ -> new EnabledPreview());
        try {
            ConfigDataEnvironmentPostProcessor.applyTo(
                    copy, application.getResourceLoader(), marked, application.getAdditionalProfiles());
        } catch (RuntimeException e) {
            // The files may need a value from a remote import. If they are invalid, the real pass reports that.
            LOG.trace("cannot load the local configuration without its remote imports", e);
            return new Result(Optional.empty());
        }
        ConfigurationPropertySources.attach(copy);
        String value = copy.resolvePlaceholders("${" + PROPERTY + ":}");
        return new Result(value.contains("${") ? Optional.empty() : bind(Binder.get(copy)));
    }

    private static Optional<Boolean> bind(Binder binder) {
        return Optional.ofNullable(binder.bind(PROPERTY, Boolean.class).orElse(null));
    }
}
