package dev.store.server.mesh.gateway;

import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.GatewayVersion;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.configuration.model.CanaryVersion;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The versions of a gateway that are in use.
 *
 * @param stable null if the gateway has only a canary version
 * @param canary null without a canary release
 */
public record StoredGateway(
        @Nullable GatewayVersion stable, @Nullable CanaryVersion<GatewayVersion> canary) {

    /** The version that applies to a proxy; null if there is none. */
    public @Nullable GatewayVersion versionFor(CanaryCandidate proxy) {
        return canary != null && canary.rule().selects(proxy) ? canary.version() : stable;
    }

    Stream<GatewaySpec> specs() {
        return Stream.concat(
                        Stream.ofNullable(stable), Stream.ofNullable(canary).map(CanaryVersion::version))
                .map(GatewayVersion::getSpec);
    }
}
