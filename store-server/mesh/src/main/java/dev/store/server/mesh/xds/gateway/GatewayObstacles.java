package dev.store.server.mesh.xds.gateway;

import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.GatewayVersion;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.gateway.GatewayCertificates;
import dev.store.server.mesh.xds.resource.ProxySecrets;
import dev.store.server.mesh.xds.resource.ResourceName;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the parts of a gateway that a member withholds from a proxy. The proxy cannot reject what it is not sent, so it would
 * otherwise appear to run the gateway.
 */
public final class GatewayObstacles {
    /** The obstacle of a proxy that only claims to run a gateway. No rollout counts such a proxy. */
    public static final String FOREIGN =
            "may not read the gateway, so it has no listeners; its user is not the gateway's identity";

    private GatewayObstacles() {}

    /**
     * Describes each certificate and target that a proxy lacks.
     *
     * @param hasSecret whether the proxy is served the secret of this name
     */
    public static List<String> of(
            GatewayVersion version, String namespace, Predicate<String> hasSecret, Predicate<ResourceName> isReadable) {
        if (!version.getProblem().isEmpty()) {
            return List.of("has no listeners: " + version.getProblem());
        }
        GatewaySpec spec = version.getSpec();
        Stream<String> certificates = spec.getHostsList().stream()
                .map(host -> GatewayCertificates.nameFor(spec, host))
                .distinct()
                .filter(name -> !name.isEmpty()
                        && !name.equals(GatewayCertificates.SELF_SIGNED)
                        && !hasSecret.test(ProxySecrets.GATEWAY_PREFIX + name))
                .map(name -> "does not get the certificate " + name + "; it must authenticate as "
                        + GatewayCertificates.identity(spec)
                        + ", access control must be enforced, and its member needs the files");
        Stream<String> targets = EffectiveRoute.of(spec).stream()
                .flatMap(route -> route.route().getTargetsList().stream()
                        .map(target -> ResourceName.ofAll("", route.namespace(namespace))
                                .sibling(target.getService())))
                .distinct()
                .filter(isReadable.negate())
                .map(name -> "may not read the service " + name.namespace() + "/" + name.service()
                        + ", so requests to it fail; grant its user read permission");
        return Stream.concat(certificates, targets).toList();
    }
}
