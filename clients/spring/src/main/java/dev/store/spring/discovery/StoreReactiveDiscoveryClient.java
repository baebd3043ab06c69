package dev.store.spring.discovery;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The reactive Spring Cloud discovery client for Store. */
final class StoreReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final BalancerCache services;

    StoreReactiveDiscoveryClient(BalancerCache services) {
        this.services = services;
    }

    @Override
    public String description() {
        return "Store";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String service) {
        return Mono.fromFuture(() -> services.instances(service)).flatMapIterable(instances -> instances);
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromFuture(services::names).flatMapIterable(names -> names);
    }

    /** The client works from its last known state, so there is nothing to probe. */
    @Override
    public Mono<Void> reactiveProbe() {
        return Mono.empty();
    }
}
