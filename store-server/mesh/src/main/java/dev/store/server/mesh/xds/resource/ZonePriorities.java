package dev.store.server.mesh.xds.resource;

import dev.store.api.v1.InstanceState;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.discovery.directory.ResolvedService;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Computes endpoint priorities for zone-aware routing. Instances near the caller come first, and more distant ones are
 * used only if too few of those are healthy.
 */
final class ZonePriorities {
    private ZonePriorities() {}

    /** The priority of each instance, in the order of the list. The numbers may have gaps. */
    static int[] priorities(List<InstanceState> instances, NodeInfo nodeInfo, ServiceState serviceState) {
        ResolvedService service = serviceState.service();
        ServicePolicy policy = service == null ? ServicePolicy.getDefaultInstance() : service.policy();
        List<String> failover = serviceState.policy().getFailoverZonesList();
        boolean noLocality = nodeInfo.zone().isEmpty() && nodeInfo.region().isEmpty();
        boolean samePriority = noLocality
                || (service != null && service.failsOver())
                || (policy.getNoZonePreference() && failover.isEmpty());
        int[] priorities = new int[instances.size()];
        NavigableMap<Integer, Long> healthy = new TreeMap<>();
        for (int i = 0; i < priorities.length; i++) {
            InstanceState state = instances.get(i);
            priorities[i] = samePriority ? 0 : distance(state, nodeInfo, failover);
            healthy.merge(priorities[i], EndpointBuilder.isHealthy(state) ? 1L : 0L, Long::sum);
        }
        int nearest = nearest(healthy, Math.max(1, policy.getZoneMinHealthy()));
        for (int i = 0; i < priorities.length; i++) {
            priorities[i] = Math.max(nearest, priorities[i]);
        }
        return priorities;
    }

    /** The smallest distance within which there are enough healthy instances. */
    private static int nearest(NavigableMap<Integer, Long> healthy, int least) {
        long found = 0;
        for (Map.Entry<Integer, Long> at : healthy.entrySet()) {
            found += at.getValue();
            if (found >= least) {
                return at.getKey();
            }
        }
        return healthy.isEmpty() ? 0 : healthy.lastKey();
    }

    private static int distance(InstanceState state, NodeInfo nodeInfo, List<String> failover) {
        String zone = state.getInstance().getZone();
        if (!zone.isEmpty() && zone.equals(nodeInfo.zone())) {
            return 0;
        }
        if (!failover.isEmpty()) {
            int rank = failover.indexOf(zone);
            return 1 + (rank < 0 ? failover.size() : rank);
        }
        String region = state.getInstance().getRegion();
        return !region.isEmpty() && region.equals(nodeInfo.region()) ? 1 : 2;
    }
}
