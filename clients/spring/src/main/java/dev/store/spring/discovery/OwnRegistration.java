package dev.store.spring.discovery;

import dev.store.spring.StoreProperties;
import java.net.InetAddress;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.core.env.Environment;

/** The Spring Cloud registration of this application. */
public final class OwnRegistration implements Registration {
    private final DiscoveryProperties settings;
    private final StoreProperties store;
    private final String service;
    private final InetUtils.HostInfo host;
    private final Environment environment;
    private final boolean secure;
    private final @Nullable InetAddress boundAddress;

    OwnRegistration(
            DiscoveryProperties settings,
            StoreProperties store,
            String service,
            InetUtils.HostInfo host,
            Environment environment) {
        this.settings = settings;
        this.store = store;
        this.service = service;
        this.host = host;
        this.environment = environment;
        Binder binder = Binder.get(environment);
        this.secure = binder.bind("store.discovery.secure", Boolean.class).orElseGet(() -> servesTls(binder));
        this.boundAddress = binder.bind("server.address", InetAddress.class).orElse(null);
    }

    /** As in Spring Boot, any property below {@code server.ssl} turns TLS on. */
    private static boolean servesTls(Binder binder) {
        return binder.bind("server.ssl.enabled", Boolean.class)
                .orElseGet(() -> binder.bind("server.ssl", Bindable.mapOf(String.class, Object.class))
                        .isBound());
    }

    /** The port that the web server has opened; 0 if there is none. */
    private int webPort() {
        return environment.getProperty("local.server.port", Integer.class, 0);
    }

    String node() {
        return settings.node() == null ? host.getHostname() : settings.node();
    }

    String id() {
        return RegisteredName.id(settings, getPort());
    }

    dev.store.api.discovery.Registration toStore() {
        dev.store.api.discovery.Registration registration = dev.store.api.discovery.Registration.of(
                        service, node(), id())
                .address(getHost())
                .port(getScheme(), getPort(), getScheme())
                .version(settings.version())
                .zone(store.zone())
                .region(store.region())
                .weight(settings.weight())
                .ttl(settings.ttl())
                .metadata(settings.metadata());
        for (String tag : settings.tags()) {
            registration = registration.tag(tag);
        }
        return registration;
    }

    @Override
    public String getInstanceId() {
        return node() + "/" + id();
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public String getHost() {
        if (settings.address() != null) {
            return settings.address();
        }
        // Another port belongs to a proxy, which has its own address.
        return boundAddress == null || boundAddress.isAnyLocalAddress() || getPort() != webPort()
                ? host.getIpAddress()
                : boundAddress.getHostAddress();
    }

    @Override
    public int getPort() {
        return settings.port() == 0 ? webPort() : settings.port();
    }

    @Override
    public boolean isSecure() {
        return secure;
    }

    @Override
    public String getScheme() {
        return secure ? StoreServiceInstance.HTTPS : "http";
    }

    @Override
    public URI getUri() {
        return StoreServiceInstance.uriOf(this);
    }

    @Override
    public Map<String, String> getMetadata() {
        return settings.metadata();
    }
}
