package dev.store.spring.discovery;

import dev.store.api.discovery.DescribedCall;
import dev.store.api.discovery.RoutedCall;
import dev.store.api.discovery.ServiceBalancer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerProperties;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;

/**
 * The attempts of one request. Spring Cloud's own client makes each of them, with this object as its source of load balancers, so that all
 * picks belong to one {@link RoutedCall}. A service with another load balancer than Store's gets one attempt. Thread-safe.
 */
final class Attempts implements ReactiveLoadBalancer.Factory<ServiceInstance>, AutoCloseable {
    private final ReactiveLoadBalancer.Factory<ServiceInstance> balancers;

    private @Nullable RoutedCall call;

    private boolean closed;

    /** Whether the last attempt has got an instance. Otherwise Spring Cloud has made up its outcome. */
    private boolean picked;

    Attempts(ReactiveLoadBalancer.Factory<ServiceInstance> balancers) {
        this.balancers = balancers;
    }

    synchronized Optional<Duration> retryAfter(int status) {
        return call == null || !picked ? Optional.empty() : call.retryAfter(status);
    }

    synchronized Optional<Duration> retryAfter(Throwable failure) {
        return call == null || !picked ? Optional.empty() : call.retryAfter(failure);
    }

    private synchronized ServiceBalancer.Pick pick(ServiceBalancer balancer, DescribedCall described, String key) {
        picked = false;
        if (closed) {
            throw new CancellationException();
        }
        if (call == null) {
            call = balancer.begin(described, key);
        }
        ServiceBalancer.Pick pick = call.pick();
        picked = true;
        return pick;
    }

    @Override
    public @Nullable ReactiveLoadBalancer<ServiceInstance> getInstance(String service) {
        ReactiveLoadBalancer<ServiceInstance> balancer = balancers.getInstance(service);
        return balancer instanceof StoreLoadBalancer store ? request -> store.choose(request, this::pick) : balancer;
    }

    @Override
    public <X> @Nullable Map<String, X> getInstances(String service, Class<X> type) {
        return balancers.getInstances(service, type);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // The signature is Spring's.
    public <X> @Nullable X getInstance(String service, Class<?> type, Class<?>... generics) {
        return balancers.getInstance(service, type, generics);
    }

    @Override
    public @Nullable LoadBalancerProperties getProperties(String service) {
        return balancers.getProperties(service);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (call != null) {
            call.close();
        }
    }
}
