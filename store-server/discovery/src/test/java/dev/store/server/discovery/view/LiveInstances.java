package dev.store.server.discovery.view;

import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.request.InstanceKey;
import java.util.List;

/** Builds instances and snapshots without a view. */
public final class LiveInstances {
    private static final CacheBudget UNLIMITED = new CacheBudget(() -> Long.MAX_VALUE);

    private LiveInstances() {}

    public static LiveInstance passing(Instance instance, long leaseId) {
        InstanceState state = InstanceState.newBuilder()
                .setInstance(instance)
                .setStatus(HealthStatus.HEALTH_STATUS_PASSING)
                .build();
        return new LiveInstance(InstanceKey.of(instance), "", state, leaseId, InstanceDetails.NONE, UNLIMITED);
    }

    static ServiceSnapshot snapshot(String name, List<LiveInstance> instances) {
        HealthCounts counts = new HealthCounts();
        instances.forEach(instance -> counts.add(instance, 1));
        return new ServiceSnapshot(counts.summary().setService(name).build(), instances, false, UNLIMITED);
    }
}
