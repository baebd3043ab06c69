package dev.store.spring.discovery;

import dev.store.api.discovery.ServiceInstance;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;

/** Adapts a Store instance to Spring Cloud's {@code ServiceInstance}. */
class StoreServiceInstance implements org.springframework.cloud.client.ServiceInstance {
    /** The name of a port that speaks HTTPS. */
    static final String HTTPS = "https";

    /** Where Spring's own balancer looks for the zone. */
    private static final String ZONE = "zone";

    private final ServiceInstance instance;

    StoreServiceInstance(ServiceInstance instance) {
        this.instance = instance;
    }

    @Override
    public String getInstanceId() {
        return instance.name();
    }

    @Override
    public String getServiceId() {
        return instance.service();
    }

    @Override
    public String getHost() {
        return instance.address();
    }

    @Override
    public int getPort() {
        return instance.hasPort("") ? instance.port() : 0;
    }

    @Override
    public boolean isSecure() {
        return instance.hasPort(HTTPS) && instance.port(HTTPS) == getPort();
    }

    @Override
    public URI getUri() {
        return uriOf(this);
    }

    /** Spring Cloud's method for this is in a different type in each supported version. */
    static URI uriOf(org.springframework.cloud.client.ServiceInstance instance) {
        String host = instance.getHost();
        int defaultPort = instance.isSecure() ? 443 : 80;
        return URI.create((instance.isSecure() ? HTTPS : "http") + "://"
                + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":"
                + (instance.getPort() > 0 ? instance.getPort() : defaultPort));
    }

    @Override
    public Map<String, String> getMetadata() {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        if (!instance.zone().isEmpty()) {
            metadata.putIfAbsent(ZONE, instance.zone());
        }
        return metadata;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StoreServiceInstance that && instance.equals(that.instance);
    }

    @Override
    public int hashCode() {
        return instance.hashCode();
    }

    @Override
    public String toString() {
        return instance.toString();
    }
}
