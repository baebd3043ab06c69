package dev.store.spring;

import dev.store.api.client.LiveResource;
import dev.store.api.client.StoreClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * The actuator's health indicator. It is always up, and shows an outage of Store only in its details: the application works
 * without the cluster, and a failing probe would remove all its instances at once.
 */
final class StoreHealthIndicator implements HealthIndicator {
    private final ClusterProbe probe;

    StoreHealthIndicator(StoreClient client, ObjectProvider<LiveResource> resources) {
        this.probe = new ClusterProbe(client, resources);
    }

    @Override
    public Health health() {
        return Health.up().withDetails(probe.details()).build();
    }
}
