package dev.store.spring.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How the application finds services, and is found.
 *
 * @param enabled Whether services are found in Store.
 * @param register Whether the application is registered as an instance.
 * @param loadBalancer Whether Store's balancer chooses among instances, rather than Spring's.
 * @param service Name of the service; spring.application.name if it is not set.
 * @param node What keeps equal ids apart; the name of the host if it is not set.
 * @param instance Id of the instance on its node; its port if it is not set.
 * @param address Address under which others reach the application; found out if it is not set.
 * @param port Port under which others reach it; that of the web server if it is 0.
 * @param secure Whether that port speaks HTTPS.
 * @param version Version of the application.
 * @param weight Share of the load relative to others, 1 to 6553500.
 * @param ttl Time without a sign of life after which the instance is critical.
 * @param tags Tags.
 * @param metadata Whatever else others are to know.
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
