package dev.store.testing.spring;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.error.StoreException;
import dev.store.testing.EmbeddedStore;
import dev.store.testing.TestNamespace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.springframework.beans.BeanUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.support.TestPropertySourceUtils;

/**
 * The embedded cluster and the namespace of one Spring application context. This object is also the property source
 * that gives the application the cluster's endpoints and the namespace's name. Spring's environment therefore holds it
 * from the start of the application until the context is created.
 */
final class StoreFixture extends MapPropertySource implements AutoCloseable {
    static final String NAME = "embeddedStore";

    /** Settings that may be meant for a real cluster. The starter treats an empty value as not set. */
    private static final List<String> CLEARED = List.of(
            "store.token",
            "store.username",
            "store.password",
            "store.ca",
            "store.cert",
            "store.key",
            "store.server-name",
            "store.config.cache");

    private final EmbeddedStore store;
    private final TestNamespace namespace;

    private StoreFixture(EmbeddedStore store, TestNamespace namespace, Map<String, Object> properties) {
        super(NAME, properties);
        this.store = store;
        this.namespace = namespace;
    }

    /** Returns the fixture of an environment. If there is none yet, starts the cluster, fills the namespace and adds one. */
    static StoreFixture install(AutoConfigureStore options, ConfigurableEnvironment environment) {
        if (environment.getPropertySources().get(NAME) instanceof StoreFixture existing) {
            return existing;
        }
        EmbeddedStore store = options.dedicated() || options.nodes() != 1 || options.settings().length > 0
                ? EmbeddedStore.builder()
                        .nodes(options.nodes())
                        .settings(options.settings())
                        .start()
                : EmbeddedStore.shared();
        TestNamespace namespace = store.newNamespace();
        StoreFixture fixture = new StoreFixture(store, namespace, properties(namespace, environment));
        try {
            fill(namespace.client(), options);
        } catch (RuntimeException | Error e) {
            fixture.close();
            throw e;
        }
        environment.getPropertySources().addFirst(fixture);
        return fixture;
    }

    private static Map<String, Object> properties(TestNamespace namespace, ConfigurableEnvironment environment) {
        Map<String, Object> properties = new LinkedHashMap<>();
        CLEARED.forEach(name -> properties.put(name, ""));
        // The starter accepts an empty store.ca only with this. The embedded cluster is on loopback.
        properties.put("store.insecure-plaintext", "true");
        properties.put("store.enabled", "true");
        properties.put("store.discovery.shutdown-delay", "0");
        PropertySource<?> test =
                environment.getPropertySources().get(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME);
        if (test != null) {
            properties.keySet().removeIf(test::containsProperty);
        }
        properties.put("store.endpoints", namespace.endpoints());
        properties.put("store.namespace", namespace.name());
        return properties;
    }

    private static void fill(StoreClient client, AutoConfigureStore options) {
        for (ConfigEntry entry : options.config()) {
            try {
                client.config()
                        .publish(Draft.of(entry.name(), entry.content()).as(format(entry.name())))
                        .join();
            } catch (CompletionException | StoreException | IllegalArgumentException e) {
                Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
                throw new IllegalArgumentException(
                        "cannot publish the @ConfigEntry \"" + entry.name() + "\": " + cause.getMessage(), cause);
            }
        }
        for (Class<? extends Consumer<StoreClient>> setup : options.setup()) {
            BeanUtils.instantiateClass(setup).accept(client);
        }
    }

    private static ConfigFormat format(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
            case "properties" -> ConfigFormat.PROPERTIES;
            case "json" -> ConfigFormat.JSON;
            case "toml" -> ConfigFormat.TOML;
            case "xml" -> ConfigFormat.XML;
            case "txt" -> ConfigFormat.TEXT;
            default -> ConfigFormat.YAML;
        };
    }

    EmbeddedStore store() {
        return store;
    }

    TestNamespace namespace() {
        return namespace;
    }

    @Override
    public void close() {
        namespace.close();
        store.close();
    }
}
