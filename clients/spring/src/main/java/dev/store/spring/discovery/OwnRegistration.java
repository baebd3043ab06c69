package dev.store.spring.discovery;

import dev.store.spring.StoreProperties;
import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.InetUtils;

/** The Spring Cloud registration of this application. */
public final class OwnRegistration implements Registration {
    private final DiscoveryProperties settings;
    private final StoreProperties store;
    private final String service;
    private final InetUtils.HostInfo host;
    private volatile int webPort;

    OwnRegistration(DiscoveryProperties settings, StoreProperties store, String service, InetUtils.HostInfo host) {
        this.settings = settings;
        this.store = store;
        this.service = service;
        this.host = host;
    }

    /** Records the port that the web server has opened. */
    void opened(int port) {
        webPort = port;
    }

    String node() {
        return settings.node() == null ? host.getHostname() : settings.node();
    }

    String id() {
        return settings.instance() == null ? Integer.toString(getPort()) : settings.instance();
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
        return settings.address() == null ? host.getIpAddress() : settings.address();
    }

    @Override
    public int getPort() {
        return settings.port() == 0 ? webPort : settings.port();
    }

    @Override
    public boolean isSecure() {
        return settings.secure();
    }

    @Override
    public String getScheme() {
        return settings.secure() ? StoreServiceInstance.HTTPS : "http";
    }

    @Override
    public URI getUri() {
        return ServiceInstance.createUri(this);
    }

    @Override
    public Map<String, String> getMetadata() {
        return settings.metadata();
    }
}
