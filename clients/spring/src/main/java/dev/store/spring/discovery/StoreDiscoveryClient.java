package dev.store.spring.discovery;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** The blocking Spring Cloud discovery client for Store. */
final class StoreDiscoveryClient implements DiscoveryClient {
    private final BalancerCache services;

    StoreDiscoveryClient(BalancerCache services) {
        this.services = services;
    }

    @Override
    public String description() {
        return "Store";
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
        return services.instances(service).join();
    }

    @Override
    public List<String> getServices() {
        return services.names().join();
    }

    /** The client works from its last known state, so there is nothing to probe. */
    @Override
    public void probe() {}
}
