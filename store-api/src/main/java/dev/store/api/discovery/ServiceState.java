package dev.store.api.discovery;

import java.util.List;

/**
 * The state of a service.
 *
 * @param service its name
 * @param revision the revision that this state reflects
 * @param known whether the service exists; false for a misspelled name
 * @param instances its instances, sorted by node and id
 * @param isProtected whether too few instances are healthy, so that all are returned with their true health (panic
 *     mode)
 * @param stale whether this state comes from the local cache, because no member has responded yet. A
 *     {@linkplain ServiceBalancer#state balancer's state} is also stale while the cluster refuses to update it.
 * @param lastChangeRevision revision of the last change to the service or its instances; 0 if it does not exist
 */
public record ServiceState(
        String service,
        long revision,
        boolean known,
        List<ServiceInstance> instances,
        boolean isProtected,
        boolean stale,
        long lastChangeRevision) {
    public ServiceState {
        instances = List.copyOf(instances);
    }

    ServiceState asStale() {
        return new ServiceState(service, revision, known, instances, isProtected, true, lastChangeRevision);
    }

    ServiceState withoutReserve() {
        return instances.stream().noneMatch(ServiceInstance::reserve)
                ? this
                : of(instances.stream().filter(instance -> !instance.reserve()).toList());
    }

    /** Returns a copy with only these instances. */
    ServiceState of(List<ServiceInstance> some) {
        return new ServiceState(service, revision, known, some, isProtected, stale, lastChangeRevision);
    }
}
