package dev.store.server.mesh.gateway;

import dev.store.api.Limits;
import dev.store.api.v1.GatewayIssuer;
import dev.store.api.v1.GatewaySpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that determines the JWT filter of a gateway's proxies. Envoy discards its fetched keys whenever that filter changes, so this
 * depends on as little of the gateway as possible.
 *
 * @param issuers sorted by name
 * @param requirements the values of {@link EffectiveRoute#jwt} that routes may have
 */
public record TokenChecks(List<GatewayIssuer> issuers, Set<List<String>> requirements) {
    /** Up to this number of issuers, every combination is defined in advance, so that no change of a route changes the filter. */
    private static final int COMBINED_ISSUERS = 5;

    /** The checks of one version of a gateway. */
    public static TokenChecks of(GatewaySpec spec) {
        Set<List<String>> requirements = new HashSet<>(Set.of(List.of(), List.of(EffectiveRoute.NO_TOKEN)));
        List<List<String>> withoutIssuer = List.copyOf(requirements);
        for (GatewayIssuer issuer : spec.getIssuersList()) {
            for (List<String> others :
                    spec.getIssuersCount() <= COMBINED_ISSUERS ? List.copyOf(requirements) : withoutIssuer) {
                requirements.add(Stream.concat(others.stream(), Stream.of(issuer.getName()))
                        .sorted()
                        .toList());
            }
        }
        EffectiveRoute.of(spec).forEach(route -> requirements.add(route.jwt()));
        withoutIssuer.forEach(requirements::remove);
        return new TokenChecks(lastOfEachName(spec.getIssuersList().stream()), Set.copyOf(requirements));
    }

    /** The checks for a proxy that may still have the routes of these, and is about to get those of the next version. */
    public TokenChecks followedBy(TokenChecks next) {
        if (issuers.size() > 2 * Limits.GATEWAY_ISSUERS || requirements.size() > 2 * Limits.GATEWAY_ROUTES) {
            return next;
        }
        return new TokenChecks(
                lastOfEachName(Stream.concat(issuers.stream(), next.issuers.stream())),
                Stream.concat(requirements.stream(), next.requirements.stream())
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static List<GatewayIssuer> lastOfEachName(Stream<GatewayIssuer> issuers) {
        Map<String, GatewayIssuer> byName = new TreeMap<>();
        issuers.forEachOrdered(issuer -> byName.put(issuer.getName(), issuer));
        return List.copyOf(byName.values());
    }

    /** Whether the change to other checks makes proxies discard keys that they have fetched and still need. */
    public boolean losesKeysTo(TokenChecks next) {
        return !equals(next) && fetchesKeys() && next.fetchesKeys();
    }

    private boolean fetchesKeys() {
        return issuers.stream().anyMatch(issuer -> !issuer.getJwksUrl().isEmpty());
    }
}
