package dev.store.server.mesh.policy;

import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficVersion;
import dev.store.server.configuration.model.CanaryVersion;
import dev.store.server.discovery.directory.ServiceDirectory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that newly published traffic policies do not take over another team's host names. A policy claims a host by
 * listing it in a route match. The owners of a host are the services whose policies list it, canary releases included.
 *
 * <p>To claim a host that has an owner, or to take paths from an owner, the caller needs write permission on that
 * owner's policy. Claims that a service already has are not checked again, so each team can keep publishing its own
 * policy.
 */
final class HostOwnership {
    private final TrafficPolicies policies;
    private final ServiceDirectory services;
    private final String namespace;
    private final Consumer<String> requireWrite;

    /** @param requireWrite fails unless the caller may write the policy of the given service */
    HostOwnership(
            TrafficPolicies policies, ServiceDirectory services, String namespace, Consumer<String> requireWrite) {
        this.policies = policies;
        this.services = services;
        this.namespace = namespace;
        this.requireWrite = requireWrite;
    }

    /**
     * Refuses policies that are published together if one of their claims is not allowed.
     *
     * @return whether they claim any host, so that the result depends on the other policies
     */
    boolean check(List<TrafficPolicy> drafts) {
        Map<HostClaim, String> claimed = new LinkedHashMap<>();
        drafts.forEach(draft -> claimed.putAll(HostClaim.of(draft.getService(), draft)));
        if (claimed.isEmpty()) {
            return false;
        }
        Set<String> replaced = drafts.stream().map(TrafficPolicy::getService).collect(Collectors.toSet());
        Map<String, Set<HostClaim>> stored = storedClaims();
        List<HostClaim> all = new ArrayList<>(claimed.keySet());
        stored.forEach((service, claims) -> all.addAll(replaced.contains(service) ? List.of() : claims));
        Map<String, List<String>> serviceNames = Stream.concat(
                        services.names(namespace).stream(), stored.keySet().stream())
                .collect(Collectors.groupingBy(service -> service.toLowerCase(Locale.ROOT)));
        claimed.forEach((claim, position) -> {
            Set<HostClaim> own = stored.getOrDefault(claim.service(), Set.of());
            if (!own.contains(claim)) {
                serviceNames
                        .getOrDefault(claim.host(), List.of())
                        .forEach(named -> checkName(claim, position, own, named));
                checkOwners(claim, position, own, all);
            }
        });
        return true;
    }

    private Map<String, Set<HostClaim>> storedClaims() {
        Map<String, Set<HostClaim>> claims = new TreeMap<>();
        Stream.concat(
                        policies.policies(namespace).values().stream(),
                        policies.canaries(namespace).values().stream().map(CanaryVersion::version))
                .map(TrafficVersion::getPolicy)
                .forEach(policy -> claims.computeIfAbsent(policy.getService(), service -> new LinkedHashSet<>())
                        .addAll(HostClaim.of(policy.getService(), policy).keySet()));
        return claims;
    }

    private static void checkName(HostClaim claim, String position, Set<HostClaim> own, String named) {
        if (!named.equals(claim.service())
                && !claim.host().equals(claim.service())
                && own.stream().noneMatch(before -> before.host().equals(claim.host()))) {
            refuse(
                    claim,
                    position,
                    claim.host() + " is the name of the service " + named + " (expected: another host, or a route to "
                            + claim.service() + " in the policy of " + named + ")");
        }
    }

    private void checkOwners(HostClaim claim, String position, Set<HostClaim> own, List<HostClaim> all) {
        List<HostClaim> ownHere =
                own.stream().filter(before -> before.includesHost(claim.host())).toList();
        List<HostClaim> others = all.stream()
                .filter(other -> !other.service().equals(claim.service()))
                .filter(other -> other.includesHost(claim.host()) || claim.includesHost(other.host()))
                .toList();
        others.stream()
                .filter(other -> ownHere.isEmpty() || takesFrom(claim, other, ownHere))
                .map(HostClaim::service)
                .distinct()
                .forEach(owner -> requireOwner(claim, position, owner));
        for (HostClaim other : others) {
            if (other.host().equals(claim.host()) && other.path().equals(claim.path())) {
                refuse(
                        claim,
                        position,
                        claim.host() + " with " + claim.path() + " is already routed to " + other.service()
                                + " (expected: another path, or one route with both services as targets)");
            }
        }
    }

    /** Whether a new claim gets requests that another service's claim has got so far. */
    private static boolean takesFrom(HostClaim claim, HostClaim other, List<HostClaim> own) {
        return claim.path().overlaps(other.path())
                && claim.precedes(other)
                && own.stream().noneMatch(before -> before.path().covers(claim.path()) && before.precedes(other));
    }

    private void requireOwner(HostClaim claim, String position, String owner) {
        try {
            requireWrite.accept(owner);
        } catch (StoreException e) {
            throw new StoreException(
                    e.code(),
                    "traffic policy of " + claim.service() + ": " + position + ": " + claim.host()
                            + " is owned by the service " + owner + ": " + e.getMessage(),
                    e.details(),
                    e);
        }
    }

    private static void refuse(HostClaim claim, String position, String reason) {
        PolicyProblems problems = new PolicyProblems();
        problems.add(position, reason);
        problems.throwIfAny(claim.service());
    }
}
