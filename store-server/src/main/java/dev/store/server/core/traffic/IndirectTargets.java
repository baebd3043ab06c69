package dev.store.server.core.traffic;

import dev.store.api.v1.TrafficPolicy;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks the ways in which a policy reaches another service without naming it as a target. A team can register any address as its
 * instance. With the other service's name in {@code tls.names}, callers accept that service's sidecar as such an instance. With its
 * host in a redirect, or in a rewrite for an "instance" that is the caller's own proxy, the request is routed a second time.
 */
final class IndirectTargets {
    private final TrafficPolicies policies;
    private final TargetConsent consent;
    private final String namespace;
    private final TrafficPolicy policy;

    IndirectTargets(TrafficPolicies policies, TargetConsent consent, String namespace, TrafficPolicy policy) {
        this.policies = policies;
        this.consent = consent;
        this.namespace = namespace;
        this.policy = policy;
    }

    /** @param aliases all names of the sidecars' certificates that are valid for a name */
    void check(Function<String, List<String>> aliases) {
        for (String name : certificateNames(policy)) {
            certificateName(
                    name,
                    Stream.concat(Stream.of(name), aliases.apply(name).stream()).toList());
        }
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            host(
                    "routes[" + i + "].rewrite.host",
                    policy.getRoutes(i).getRewrite().getHost());
            host(
                    "routes[" + i + "].redirect.host",
                    policy.getRoutes(i).getRedirect().getHost());
        }
    }

    /**
     * A certificate's names are valid in all namespaces. So that no other policy can lock an owner out, a name that the policy already
     * has is compared only with service names, and a service may use its own name within its namespace.
     */
    private void certificateName(String name, List<String> aliases) {
        boolean isNew = !isCertifiedAs(policies.stable(namespace, policy.getService()), name);
        forEachOther((space, other) -> {
            boolean isNeighbor = space.equals(namespace);
            if (isNeighbor && name.equals(policy.getService())) {
                return;
            }
            if (aliases.stream()
                    .anyMatch(alias -> (isNeighbor && other.getService().equalsIgnoreCase(alias))
                            || (isNew && isCertifiedAs(other, alias)))) {
                consent.check("tls.names (" + name + " also identifies another service)", space, other.getService());
            }
        });
    }

    private static List<String> certificateNames(TrafficPolicy policy) {
        return policy.hasTls() && policy.getTls().getNamesCount() == 0
                ? List.of(policy.getService())
                : policy.getTls().getNamesList();
    }

    private static boolean isCertifiedAs(TrafficPolicy policy, String name) {
        return certificateNames(policy).stream().anyMatch(name::equalsIgnoreCase);
    }

    private void host(String position, String authority) {
        if (authority.isEmpty()) {
            return;
        }
        String host = HostPatterns.host(authority);
        forEachOther((space, other) -> {
            String qualified = ("." + other.getService() + "." + space).toLowerCase(Locale.ROOT);
            if (("." + host).endsWith(qualified) || (space.equals(namespace) && hasHost(other, host))) {
                consent.check(position, space, other.getService());
                consent.follow(position, space, other.getService());
            }
        });
    }

    /** A claimed host counts only if its service has TLS, without which callers have no identity. Redirects to public hosts are common. */
    private static boolean hasHost(TrafficPolicy other, String host) {
        return other.getService().equalsIgnoreCase(host)
                || (other.hasTls()
                        && HostClaim.of(other.getService(), other).keySet().stream()
                                .anyMatch(claim -> claim.includesHost(host)));
    }

    private void forEachOther(BiConsumer<String, TrafficPolicy> action) {
        policies.namespaces().forEach(space -> policies.policies(space)
                .values()
                .forEach(version -> action.accept(space, version.getPolicy())));
    }
}
