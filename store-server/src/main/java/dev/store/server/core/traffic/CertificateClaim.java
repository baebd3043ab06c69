package dev.store.server.core.traffic;

import dev.store.api.v1.TrafficPolicy;
import java.util.List;
import java.util.stream.Stream;

/**
 * A name that a policy expects in the certificates of its service's instances. It is valid in all namespaces, and admits every certificate
 * that has it, directly or through a wildcard.
 *
 * <p>Two exceptions keep another policy from locking an owner out. A name that the policy already has is compared only with the names of
 * the services in its namespace. And a service may always use its own name there.
 */
final class CertificateClaim {
    private final String service;
    private final boolean isNew;
    private final List<String> admitted;

    /**
     * @param aliases all names of the sidecars' certificates that are valid for the name
     * @param published the service's current policy
     */
    CertificateClaim(String service, String name, List<String> aliases, TrafficPolicy published) {
        this.service = service;
        this.isNew = names(published).stream().noneMatch(name::equalsIgnoreCase);
        this.admitted = isNew ? Stream.concat(Stream.of(name), aliases.stream()).toList() : List.of(name);
    }

    /** The names that a policy expects. */
    static List<String> names(TrafficPolicy policy) {
        return policy.hasTls() && policy.getTls().getNamesCount() == 0
                ? List.of(policy.getService())
                : policy.getTls().getNamesList();
    }

    /** Whether callers would accept the sidecar of another service, which is a neighbor if it is in the same namespace. */
    boolean identifies(TrafficPolicy other, boolean isNeighbor) {
        return admitted.stream()
                .filter(name -> !(isNeighbor && name.equals(service)))
                .anyMatch(name -> (isNeighbor && name.equalsIgnoreCase(other.getService()))
                        || (isNew && names(other).stream().anyMatch(expected -> covers(name, expected))));
    }

    private static boolean covers(String certified, String expected) {
        return certified.equalsIgnoreCase(expected) || certified.equalsIgnoreCase(expected.replaceFirst("^[^.]+", "*"));
    }
}
