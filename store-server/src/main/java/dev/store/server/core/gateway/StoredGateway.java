package dev.store.server.core.gateway;

import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.GatewayVersion;
import dev.store.server.core.canary.CanaryCandidate;
import dev.store.server.core.canary.CanaryRule;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a gateway that are in use.
 *
 * @param stable null if the gateway has only a canary version
 * @param canary null without a canary release
 * @param rule selects the proxies that get the canary version; null without a canary release
 */
public record StoredGateway(
        @Nullable GatewayVersion stable,
        @Nullable GatewayVersion canary,
        @Nullable CanaryRule rule) {

    /** The version that applies to a proxy; null if there is none. */
    public @Nullable GatewayVersion versionFor(CanaryCandidate proxy) {
        return canary != null && rule != null && rule.selects(proxy) ? canary : stable;
    }

    Stream<GatewaySpec> specs() {
        return Stream.concat(Stream.ofNullable(stable), Stream.ofNullable(canary))
                .map(GatewayVersion::getSpec);
    }
}
