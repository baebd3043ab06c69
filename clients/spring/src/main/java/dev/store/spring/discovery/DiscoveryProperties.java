package dev.store.spring.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of service discovery and registration.
 *
 * @param enabled Whether to use Store for service discovery.
 * @param register Whether to register the application as an instance.
 * @param loadBalancer Whether to use Store's load balancer instead of Spring's.
 * @param service Name of the service. Defaults to spring.application.name.
 * @param node Name of the node, which distinguishes instances with the same id. Defaults to the host name.
 * @param instance Id of the instance on its node. Defaults to its port.
 * @param address Address at which callers reach the application. Detected automatically by default.
 * @param port Port at which callers reach the application. 0 means the web server's port.
 * @param secure Whether that port uses HTTPS. Detected from server.ssl by default.
 * @param version Version of the application.
 * @param weight Load-balancing weight relative to other instances, 1 to 6553500.
 * @param ttl Time without a heartbeat after which the instance is critical.
 * @param tags Tags of the instance.
 * @param metadata Metadata of the instance.
 */
@ConfigurationProperties("store.discovery")
public record DiscoveryProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("true") boolean register,
        @DefaultValue("true") boolean loadBalancer,
        @Nullable String service,
        @Nullable String node,
        @Nullable String instance,
        @Nullable String address,
        @DefaultValue("0") int port,
        @DefaultValue("false") boolean secure,
        @DefaultValue("") String version,
        @DefaultValue("100") int weight,
        @DefaultValue("15s") Duration ttl,
        @DefaultValue List<String> tags,
        @DefaultValue Map<String, String> metadata) {}
