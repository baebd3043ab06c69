package dev.store.spring.discovery;

import dev.store.api.Internal;
import dev.store.api.client.DefaultInstanceId;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.context.ApplicationContext;

/** Finds the name under which the application registers, SERVICE/NODE/ID. The configuration import uses it as its instance id. */
@Internal
public final class RegisteredName {
    private static final int DEFAULT_WEB_PORT = 8080;

    private RegisteredName() {}

    /** Returns the name of a started application; empty if it does not register. */
    public static Optional<String> of(ApplicationContext context) {
        return Optional.ofNullable(
                        context.getBeanProvider(OwnRegistration.class).getIfUnique())
                .filter(own -> own.getPort() > 0)
                .map(own -> DefaultInstanceId.ofInstance(own.getServiceId(), own.node(), own.id()));
    }

    /**
     * Returns the name that these properties lead to, before any bean exists. It is empty if the application does not register, or
     * if the name depends on a random port.
     */
    public static Optional<String> predict(Binder binder, boolean web) {
        try {
            DiscoveryProperties settings = binder.bindOrCreate("store.discovery", DiscoveryProperties.class);
            int webPort = web ? binder.bind("server.port", Integer.class).orElseGet(() -> DEFAULT_WEB_PORT) : -1;
            int port = settings.port() == 0 ? webPort : settings.port();
            if (!registers(binder, settings) || port < 0 || (port == 0 && settings.instance() == null)) {
                return Optional.empty();
            }
            return Optional.of(DefaultInstanceId.ofInstance(
                    service(binder, settings),
                    settings.node() != null ? settings.node() : host(binder),
                    id(settings, port)));
        } catch (BindException e) {
            // A placeholder may need an entry that has not been read yet. The start reports a value that stays invalid.
            return Optional.empty();
        }
    }

    static String service(Binder binder, DiscoveryProperties settings) {
        return settings.service() != null
                ? settings.service()
                : binder.bind("spring.application.name", String.class).orElseGet(() -> "application");
    }

    static String id(DiscoveryProperties settings, int port) {
        return settings.instance() != null ? settings.instance() : Integer.toString(port);
    }

    /** The conditions of {@link DiscoveryAutoConfiguration}. */
    private static boolean registers(Binder binder, DiscoveryProperties settings) {
        return settings.enabled()
                && settings.register()
                && Stream.of(
                                "spring.cloud.discovery.enabled",
                                "spring.cloud.service-registry.auto-registration.enabled")
                        .allMatch(name -> binder.bind(name, Boolean.class).orElseGet(() -> true));
    }

    /** Spring Cloud has already looked the host up, which can take a second, but without the settings of the application's files. */
    private static String host(Binder binder) {
        var network = binder.bind(InetUtilsProperties.PREFIX, InetUtilsProperties.class);
        var known = binder.bind("spring.cloud.client.hostname", String.class);
        if (known.isBound() && !network.isBound()) {
            return known.get();
        }
        try (InetUtils lookup = new InetUtils(network.orElseGet(InetUtilsProperties::new))) {
            return lookup.findFirstNonLoopbackHostInfo().getHostname();
        }
    }
}
