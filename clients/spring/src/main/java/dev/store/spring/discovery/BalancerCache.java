package dev.store.spring.discovery;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceState;
import dev.store.spring.StoreProperties;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An LRU cache of balancers for the services that the application has looked up. Each watches its service, so later
 * lookups make no network call. Thread-safe.
 */
final class BalancerCache implements AutoCloseable {
    /** Maximum number of services. Beyond it, the least recently used one is closed. */
    private static final int MAX_SERVICES = 1_000;

    private final StoreClient client;
    private final BalancerOptions options;
    private final Duration timeout;

    /** Guarded by itself. */
    private final Map<String, ServiceBalancer> followed = new LinkedHashMap<>(16, 0.75f, true);

    BalancerCache(StoreClient client, StoreProperties properties) {
        this.client = client;
        this.options = BalancerOptions.DEFAULT.inZone(properties.zone(), properties.region());
        this.timeout = properties.timeout();
    }

    /** Returns the balancer of a service, and creates it on first use. */
    ServiceBalancer balancer(String service) {
        synchronized (followed) {
            ServiceBalancer known = followed.get(service);
            if (known == null) {
                known = client.services().balancer(service, options);
                followed.put(service, known);
                if (followed.size() > MAX_SERVICES) {
                    String eldest = followed.keySet().iterator().next();
                    ServiceBalancer last = followed.remove(eldest);
                    if (last != null) {
                        last.close();
                    }
                }
            }
            return known;
        }
    }

    /** Completes with the instances that may be called. */
    CompletableFuture<List<ServiceInstance>> instances(String service) {
        ServiceBalancer balancer = balancer(service);
        return balancer.ready()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(first -> {
                    ServiceState now = balancer.state();
                    return callable(now == null ? first : now);
                });
    }

    /** A protected service also returns its critical instances, because a mass failure may be a network problem. */
    private static List<ServiceInstance> callable(ServiceState state) {
        return state.instances().stream()
                .filter(instance -> !instance.draining())
                .filter(instance -> state.isProtected() || instance.health() != Health.CRITICAL)
                .map(instance -> (ServiceInstance) new StoreServiceInstance(instance))
                .toList();
    }

    /** Completes with the names of all services. */
    CompletableFuture<List<String>> names() {
        return client.services().names();
    }

    @Override
    public void close() {
        synchronized (followed) {
            followed.values().forEach(ServiceBalancer::close);
            followed.clear();
        }
    }
}
