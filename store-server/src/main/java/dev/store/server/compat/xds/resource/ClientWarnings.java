package dev.store.server.compat.xds.resource;

import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.server.core.traffic.CallerRules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Describes the parts of traffic policies that an xDS client cannot apply, for {@code store xds clients}. */
public final class ClientWarnings {
    private ClientWarnings() {}

    /**
     * The warnings for a sidecar or a gRPC server that accepts the calls of a service.
     *
     * @param policy the service's policy, whether or not the client may read it
     */
    public static List<String> ofServer(String service, TrafficPolicy policy, NodeInfo nodeInfo, boolean isReadable) {
        List<String> warnings = new ArrayList<>();
        boolean enforced = CallerRules.isEnforced(policy);
        if (!isReadable) {
            warnings.add("may not read the service " + service + ", so it "
                    + (enforced ? "denies all calls" : "requires a certificate from every caller")
                    + "; grant its user read permission");
        }
        if (!nodeInfo.certified() && (policy.hasTls() || !isReadable)) {
            warnings.add("has no certificate, so it accepts no TLS for " + service
                    + (enforced ? " and no rule allows a caller" : "")
                    + (nodeInfo.isProxy() ? "; see tls.proxy-certificates" : "; see --app-cert"));
        }
        if (policy.hasAuthorization() && !enforced && !nodeInfo.isProxy()) {
            warnings.add("gRPC servers have no observe mode: the calls that the rules of " + service
                    + " would deny are not reported");
        }
        return warnings;
    }

    /** The warnings for a gRPC application that calls a cluster of a service. */
    public static List<String> ofGrpcClient(ResourceName cluster, TrafficPolicy policy) {
        List<String> warnings = new ArrayList<>();
        if (cluster.targetTls() != null) {
            warnings.add("gRPC clients cannot apply the tls of a target, so calls to that target of "
                    + cluster.service() + " fail");
        }
        if (Stream.concat(
                        Stream.of(policy.getRules()),
                        policy.getRoutesList().stream().map(TrafficRoute::getRules))
                .anyMatch(rules -> rules.getIdleTimeoutMs() > 0)) {
            warnings.add("gRPC clients ignore the idleTimeout of " + cluster.service());
        }
        return warnings;
    }
}
