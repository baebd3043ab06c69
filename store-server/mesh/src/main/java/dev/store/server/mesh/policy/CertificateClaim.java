package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficPolicy;
import java.util.List;
import java.util.stream.Stream;

/**
 * A name that a policy expects in the certificates of its service's instances. It is valid in all namespaces, and admits every certificate
 * that has it, directly or through a wildcard.
 *
 * <p>Exceptions keep a later policy from locking an owner out. A name that the policy already has counts only against a neighbor after
 * which the certificate is named. And a neighbor's claim on the service's own name does not count.
 */
final class CertificateClaim {
    private final String service;
    private final String name;
    private final boolean isNew;
    private final List<String> admitted;

    /**
     * @param aliases all names of the sidecars' certificates that are valid for the name
     * @param published the service's current policy
     */
    CertificateClaim(String service, String name, List<String> aliases, TrafficPolicy published) {
        this.service = service;
        this.name = name;
        this.isNew = names(published).stream().noneMatch(name::equalsIgnoreCase);
        this.admitted = Stream.concat(Stream.of(name), aliases.stream()).toList();
    }

    /** The names that a policy expects, without a final dot, which some clients ignore. */
    static List<String> names(TrafficPolicy policy) {
        List<String> names = policy.hasTls() && policy.getTls().getNamesCount() == 0
                ? List.of(policy.getService())
                : policy.getTls().getNamesList();
        return names.stream()
                .map(name -> name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
                .toList();
    }

    /** Whether callers would accept the sidecar of another service, which is a neighbor if it is in the same namespace. */
    boolean identifies(TrafficPolicy other, boolean isNeighbor) {
        List<String> contested = admitted.stream()
                .filter(alias -> !(isNeighbor && alias.equals(service)))
                .toList();
        boolean isNamedAfterOther = isNeighbor && contested.stream().anyMatch(other.getService()::equalsIgnoreCase);
        boolean isExpectedByOther = names(other).stream()
                .anyMatch(expected -> contested.stream().anyMatch(alias -> covers(alias, expected)));
        if (isNew) {
            return isNamedAfterOther || isExpectedByOther;
        }
        return isNamedAfterOther
                && !name.equals(service)
                && (isExpectedByOther || name.equalsIgnoreCase(other.getService()));
    }

    private static boolean covers(String certified, String expected) {
        return certified.equalsIgnoreCase(expected) || certified.equalsIgnoreCase(expected.replaceFirst("^[^.]+", "*"));
    }
}
