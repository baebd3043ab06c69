package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficPolicy;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Function;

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
        TrafficPolicy published = policies.stable(namespace, policy.getService());
        for (String name : CertificateClaim.names(policy)) {
            CertificateClaim claim = new CertificateClaim(policy.getService(), name, aliases.apply(name), published);
            forEachOther((space, other) -> {
                if (claim.identifies(other, space.equals(namespace))) {
                    consent.check(
                            "tls.names (" + name + " also identifies another service)", space, other.getService());
                }
            });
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
        policies.namespaces()
                .forEach(space -> policies.policies(space)
                        .values()
                        .forEach(version -> action.accept(space, version.getPolicy())));
    }
}
