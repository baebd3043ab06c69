package dev.store.server.discovery;

import dev.store.server.discovery.regions.RegionNames;
import dev.store.server.discovery.regions.RegionView;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import org.jspecify.annotations.Nullable;

/**
 * Which instances of a service a read or a watch gets.
 *
 * @param failsOver whether it gets what callers do, and not only this cluster's own instances
 * @param withReserve whether it also gets the instances that callers would get after a failover
 * @param region the region whose copy it gets instead; empty for none
 */
record ServiceSource(boolean failsOver, boolean withReserve, String region) {
    private static final ServiceSource CALLERS = new ServiceSource(true, false, "");
    private static final ServiceSource LOCAL = new ServiceSource(false, false, "");

    /** The source that a request names. */
    static ServiceSource of(RegionView regions, String fromRegion, boolean localOnly) {
        if (fromRegion.isEmpty()) {
            return localOnly ? LOCAL : CALLERS;
        }
        return RegionNames.region("from_region", fromRegion).equals(regions.own())
                ? LOCAL
                : new ServiceSource(false, false, fromRegion);
    }

    ServiceSource withReserve(boolean wanted) {
        return new ServiceSource(failsOver, failsOver && wanted, region);
    }

    /** Fails if this cluster does not know the service's instances in the region. An empty list would be a wrong answer. */
    void require(RegionView regions, ServiceView view, String namespace, String service) {
        if (!region.isEmpty() && find(view, namespace, service) == null) {
            regions.requireCopy(namespace, region, service);
        }
    }

    /** The name under which the view reports the changes of a service. */
    String storedName(String service) {
        return region.isEmpty() ? service : RegionNames.copy(service, region);
    }

    @Nullable
    ServiceSnapshot find(ServiceView view, String namespace, String service) {
        if (withReserve) {
            return view.withReserve(namespace, service);
        }
        return failsOver ? view.forCallers(namespace, service) : view.stored(namespace, storedName(service));
    }
}
