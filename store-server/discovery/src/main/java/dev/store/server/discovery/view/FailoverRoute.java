package dev.store.server.discovery.view;

import dev.store.api.v1.ServiceFailover;
import dev.store.api.v1.ServiceSummary;
import dev.store.server.discovery.directory.RoutedSubset;
import java.util.List;

/**
 * Where the callers of a service with failover targets go, and why.
 *
 * @param local the state of the local service, with its policy and the stored choice
 * @param current where they go now
 * @param best where they go once that choice has lasted for the policy's delay
 * @param reserve the next target, for calls that reach none of their instances
 * @param reason explains {@code current}; empty while all calls stay with the local instances
 * @param unserved the subsets that get calls, and have no healthy instance here or in any target
 * @param staysHere whether some calls go to local instances that an evacuation would have to move
 */
public record FailoverRoute(
        ServiceSummary local,
        List<RoutedSubset> subsets,
        ServiceFailover current,
        ServiceFailover best,
        ServiceFailover reserve,
        String reason,
        List<String> unserved,
        boolean staysHere) {
    public boolean failsOver() {
        return !current.getTarget().isEmpty();
    }
}
