package dev.store.server.mesh.xds.resource;

import dev.store.api.v1.Encryption;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficValueMatch;
import dev.store.server.mesh.policy.CallerRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Describes the parts of traffic policies that an xDS client cannot apply, for {@code store xds clients}. */
public final class ClientWarnings {
    /** gRPC's limit on the attempts of a call (gRFC A44). */
    private static final int GRPC_ATTEMPTS = 5;

    private static final Pattern HIDDEN_FROM_GRPC = Pattern.compile("(?i)host|x-forwarded-proto|.*-bin");

    private static final Map<String, Predicate<TrafficRoute>> PROXY_FEATURES = Map.of(
            "idleTimeout",
            route -> route.getRules().getIdleTimeoutMs() > 0,
            "rateLimit",
            route -> route.getRules().hasRateLimit(),
            "retry.perTryTimeout",
            route -> route.getRules().getRetry().getPerTryTimeoutMs() > 0,
            "retry.budgetPercent",
            route -> route.getRules().getRetry().getBudgetPercent() > 0,
            "retry.attempts above " + GRPC_ATTEMPTS,
            route -> route.getRules().getRetry().getAttempts() > GRPC_ATTEMPTS,
            "redirect",
            TrafficRoute::hasRedirect,
            "rewrite",
            TrafficRoute::hasRewrite,
            "mirror",
            TrafficRoute::hasMirror,
            "requestHeaders",
            TrafficRoute::hasRequestHeaders,
            "responseHeaders",
            TrafficRoute::hasResponseHeaders);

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
        } else if (policy.getService().isEmpty()) {
            warnings.add("accepts every caller, also in plaintext, because " + service
                    + " has no traffic policy in the namespace " + nodeInfo.namespace()
                    + "; check the namespace and the service, or publish a policy");
        }
        if (!nodeInfo.certified() && (policy.hasTls() || !isReadable)) {
            warnings.add("has no certificate, so it accepts no TLS for " + service
                    + (enforced ? " and no rule allows a caller" : "")
                    + certificateHint(nodeInfo));
        }
        if (policy.hasAuthorization() && !enforced && !nodeInfo.isProxy()) {
            warnings.add("gRPC servers have no observe mode: the calls that the rules of " + service
                    + " would deny are not reported");
        }
        return warnings;
    }

    /** The warnings for a client that calls a cluster of a service. */
    public static List<String> ofCluster(ResourceName cluster, TrafficPolicy policy, NodeInfo nodeInfo) {
        if (cluster.targetTls() != null) {
            return nodeInfo.isProxy()
                    ? List.of()
                    : List.of("gRPC clients cannot apply the tls of a target, so calls to that target of "
                            + cluster.service() + " fail");
        }
        boolean needsCertificate =
                policy.getTls().getMode() == Encryption.ENCRYPTION_MUTUAL || CallerRules.isEnforced(policy);
        return needsCertificate && !nodeInfo.certified()
                ? List.of("has no certificate, so its calls to " + cluster.service() + " fail"
                        + certificateHint(nodeInfo))
                : List.of();
    }

    /** The warnings for a gRPC application that has the routes of a service. */
    public static List<String> ofGrpcRoutes(String service, TrafficPolicy policy) {
        List<TrafficRoute> routes = new ArrayList<>(policy.getRoutesList());
        routes.add(TrafficRoute.newBuilder().setRules(policy.getRules()).build());
        String ignored = PROXY_FEATURES.entrySet().stream()
                .filter(feature -> routes.stream().anyMatch(feature.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .collect(Collectors.joining(", "));
        List<String> warnings = new ArrayList<>();
        if (routes.stream()
                .flatMap(route -> route.getMatchesList().stream())
                .anyMatch(match -> match.getQueryCount() > 0)) {
            warnings.add("gRPC clients skip the matches with a query in the routes of " + service);
        }
        if (!ignored.isEmpty()) {
            warnings.add("gRPC clients ignore these parts of the policy of " + service + ": " + ignored);
        }
        routes.stream()
                .flatMap(route -> route.getMatchesList().stream())
                .flatMap(match -> match.getHeadersList().stream())
                .map(TrafficValueMatch::getName)
                .filter(HIDDEN_FROM_GRPC.asMatchPredicate())
                .distinct()
                .forEach(header -> warnings.add(
                        "gRPC clients treat the header " + header + " as absent in the routes of " + service));
        return warnings;
    }

    /** The warnings about the release of a proxy. */
    public static List<String> ofRelease(EnvoyTraits envoy) {
        return envoy.isTooOld()
                ? List.of("Envoy 1." + envoy.release() + " ignores some rate limits and options; upgrade it to 1."
                        + EnvoyTraits.OLDEST_RELEASE + " or newer")
                : List.of();
    }

    private static String certificateHint(NodeInfo nodeInfo) {
        return nodeInfo.isProxy() ? "; see tls.proxy-certificates" : "; see --app-cert";
    }
}
