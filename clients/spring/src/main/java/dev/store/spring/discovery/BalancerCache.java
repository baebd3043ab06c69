package dev.store.spring.discovery;

import dev.store.api.client.LiveResource;
import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.Health;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceState;
import dev.store.api.discovery.ServicesClient;
import dev.store.api.error.StoreException;
import dev.store.spring.StoreProperties;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * An LRU cache of balancers for the services that the application has looked up. Each watches its service, so later
 * lookups make no network call. Thread-safe.
 */
final class BalancerCache implements LiveResource, AutoCloseable {
    /** Maximum number of services. Beyond it, the least recently used one is closed. */
    private static final int MAX_SERVICES = 1_000;

    /** The Java client waits 2 s for an unresponsive member before it uses its cache. */
    private static final Duration MIN_TIMEOUT_WITH_CACHE = Duration.ofSeconds(3);

    private final ServicesClient services;
    private final ServiceNames names;
    private final BalancerOptions options;
    private final Duration timeout;

    /** Guarded by itself. */
    private final SequencedMap<String, ServiceBalancer> followed = new LinkedHashMap<>(16, 0.75f, true);

    /** The names of all services, and the revision of the last change to each one that has been looked up. */
    record State(List<String> names, Map<String, Long> revisions) {}

    /** The directory, if there is one, keeps the services for a start during an outage. */
    BalancerCache(StoreClient client, StoreProperties properties, @Nullable Path directory) {
        this.services =
                directory == null ? client.services() : client.services().lastKnown(directory);
        this.names = new ServiceNames(
                services,
                directory == null ? null : directory.resolve(properties.namespace() + ".names"),
                properties.timeout());
        this.options = BalancerOptions.DEFAULT.inZone(properties.zone(), properties.region());
        this.timeout = directory == null
                ? properties.timeout()
                : Collections.max(List.of(properties.timeout(), MIN_TIMEOUT_WITH_CACHE));
    }

    /** How long the first lookup of a service may take. */
    Duration timeout() {
        return timeout;
    }

    State state() {
        Map<String, Long> revisions = new HashMap<>();
        synchronized (followed) {
            followed.forEach((name, balancer) -> {
                ServiceState state = balancer.state();
                if (state != null) {
                    revisions.put(name, state.lastChangeRevision());
                }
            });
        }
        return new State(names.lastKnown(), revisions);
    }

    @Override
    public boolean stale() {
        return balancers().stream().anyMatch(LiveResource::stale);
    }

    @Override
    public Optional<StoreException> error() {
        return balancers().stream().flatMap(one -> one.error().stream()).findFirst();
    }

    private List<ServiceBalancer> balancers() {
        synchronized (followed) {
            return List.copyOf(followed.values());
        }
    }

    /** Returns the balancer of a service, and creates it on first use. */
    ServiceBalancer balancer(String service) {
        synchronized (followed) {
            ServiceBalancer known = followed.get(service);
            if (known == null) {
                known = services.balancer(service, options);
                followed.put(service, known);
                if (followed.size() > MAX_SERVICES) {
                    followed.pollFirstEntry().getValue().close();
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
                .filter(instance ->
                        (state.isProtected() && !instance.starting()) || instance.health() != Health.CRITICAL)
                .map(instance -> (ServiceInstance) new StoreServiceInstance(instance))
                .toList();
    }

    /** Completes with the names of all services. */
    CompletableFuture<List<String>> names() {
        return names.list();
    }

    @Override
    public void close() {
        names.close();
        synchronized (followed) {
            followed.values().forEach(ServiceBalancer::close);
            followed.clear();
        }
    }
}
