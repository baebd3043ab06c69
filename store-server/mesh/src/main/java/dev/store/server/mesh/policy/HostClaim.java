package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A host and path for which a service wants to receive requests. A traffic policy makes such a claim when one of its
 * route matches lists hosts.
 *
 * <p>Proxies hand a request to the service with the first matching claim, in the order of {@link #PRECEDENCE}. That
 * service's routes then apply as usual.
 */
record HostClaim(String service, String host, PathCondition path) {
    /** The most specific host first, then the most specific path. Only policies that older versions stored can tie. */
    static final Comparator<HostClaim> PRECEDENCE = Comparator.comparing(
                    (HostClaim claim) -> claim.host.startsWith("*"))
            .thenComparingInt(claim -> -claim.host.length())
            .thenComparing(claim -> claim.path.kind() != PathCondition.Kind.EXACT)
            .thenComparingInt(claim -> -Math.max(1, claim.path.literal().length()))
            .thenComparing(claim -> claim.path.kind())
            .thenComparing(HostClaim::service);

    /** The distinct claims of a policy, each with the position of the first match that makes it. */
    static Map<HostClaim, String> of(String service, TrafficPolicy policy) {
        Map<HostClaim, String> claims = new LinkedHashMap<>();
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            List<TrafficMatch> matches = policy.getRoutes(i).getMatchesList();
            for (int j = 0; j < matches.size(); j++) {
                for (String host : HostPatterns.of(matches.get(j))) {
                    String position = "routes[" + i + "].matches[" + j + "].hosts";
                    PathCondition.of(matches.get(j))
                            .forEach(path -> claims.putIfAbsent(new HostClaim(service, host, path), position));
                }
            }
        }
        return claims;
    }

    /** Whether this claim's host includes that of another. The default host {@code *} includes no named host. */
    boolean includesHost(String other) {
        return host.equals(HostPatterns.ANY) ? other.equals(HostPatterns.ANY) : HostPatterns.covers(host, other);
    }

    boolean precedes(HostClaim other) {
        return PRECEDENCE.compare(this, other) < 0;
    }
}
