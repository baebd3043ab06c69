package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.TrafficMirror;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficTarget;
import dev.store.server.mesh.policy.FlatRoute;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.policy.HostTable;
import dev.store.server.mesh.policy.PathCondition;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.xds.v3.HeaderValueOption;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.RouteAction;
import dev.store.server.mesh.xds.v3.RouteConfiguration;
import dev.store.server.mesh.xds.v3.RouteMatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates the {@linkplain ResolvedPolicy resolved policy} of one service into xDS routes. */
public final class RouteBuilder {
    /** The request header that tells a sidecar that the caller's proxy applies the idle timeout, which may not be the policy's. */
    public static final String IDLE_TIMEOUT_HEADER = "x-store-idle-timeout";

    private static final int HTTPS_PORT = 443;

    private final ResourceName name;
    private final List<FlatRoute> routes;
    private final NodeInfo nodeInfo;
    private final Predicate<String> hasGrpcPort;

    /** The routes of a service by its own policy alone. */
    RouteBuilder(ResourceName name, ServiceState serviceState, NodeInfo nodeInfo) {
        this(name, resolve(name, serviceState.policy(), other -> null), nodeInfo, service -> false);
    }

    /**
     * The routes of a resolved policy.
     *
     * @param hasGrpcPort whether a proxy sends the gRPC calls of a service to a separate port
     */
    public RouteBuilder(ResourceName name, ResolvedPolicy policy, NodeInfo nodeInfo, Predicate<String> hasGrpcPort) {
        this.name = name;
        this.routes = policy.routes();
        this.nodeInfo = nodeInfo;
        this.hasGrpcPort = hasGrpcPort;
    }

    /**
     * Resolves a service's policy.
     *
     * @param policy the default instance if the service has none
     */
    public static ResolvedPolicy resolve(
            ResourceName name, TrafficPolicy policy, Function<String, @Nullable TrafficPolicy> others) {
        return new ResolvedPolicy(policy.toBuilder().setService(name.service()).build(), others);
    }

    /** The route table of a client that calls only this service with it. */
    RouteConfiguration configuration() {
        RouteConfiguration.Builder result = RouteConfiguration.newBuilder().setName(name.written());
        Stream<String> named = routes.stream()
                .flatMap(route -> HostPatterns.of(route.conditions()).stream())
                .sorted();
        Stream.concat(named.filter(host -> !host.equals(HostPatterns.ANY)), Stream.of(HostPatterns.ANY))
                .distinct()
                .forEach(host -> result.addVirtualHostsBuilder()
                        .setName(host)
                        .addDomains(host)
                        .addAllRoutes(routes(host)));
        return result.build();
    }

    /** The routes for a domain, in order. The last route matches every request. */
    List<Route> routes(String domain) {
        return routes(domain, PathCondition.ANY);
    }

    /** The routes for some paths of a domain, in order. */
    public List<Route> routes(String domain, PathCondition path) {
        List<Route> result = new ArrayList<>();
        for (FlatRoute route : HostTable.routes(routes, domain, path)) {
            // gRPC rejects the whole table for one route that it does not support.
            if (RouteMatchBuilder.isUsable(route.match(), nodeInfo)
                    && (nodeInfo.isProxy() || !route.action().hasRedirect())) {
                add(route, result);
            }
        }
        boolean complete =
                !result.isEmpty() && result.get(result.size() - 1).getMatch().equals(RouteMatchBuilder.ALL);
        if (!complete && !nodeInfo.isProxy()) {
            // The route for all remaining calls was a redirect.
            FlatRoute last = routes.get(routes.size() - 1);
            result.add(route(last, RouteMatchBuilder.ALL, false).build());
        }
        return result;
    }

    /** Adds the names of the clusters that the routes lead to. */
    public void addClusters(Set<String> to) {
        to.add(name.cluster(name.service(), "", false));
        for (FlatRoute route : routes) {
            boolean grpc = usesGrpcPort(route);
            destinations(route).forEach(target -> {
                to.add(cluster(target, false));
                to.add(cluster(target, grpc));
            });
        }
    }

    /** The route for calls that meet no condition, which TCP connections take. */
    public FlatRoute defaultRoute() {
        return routes.get(routes.size() - 1);
    }

    /** The name of the cluster for a target of one of the routes. */
    public String cluster(TrafficTarget target) {
        return cluster(target, false);
    }

    /** Reports the rate limit of each route that has one. */
    public void forEachLimit(BiConsumer<RateLimitFilters.Bucket, TrafficRateLimit> action) {
        routes.stream()
                .filter(route -> !route.bucket().isEmpty())
                .forEach(route -> action.accept(
                        RateLimitFilters.bucket(name, route),
                        route.action().getRules().getRateLimit()));
    }

    private static Stream<TrafficTarget> destinations(FlatRoute route) {
        Stream<TrafficTarget> targets = route.action().getTargetsList().stream();
        return route.action().hasMirror() ? Stream.concat(targets, Stream.of(mirror(route))) : targets;
    }

    private static TrafficTarget mirror(FlatRoute route) {
        TrafficMirror mirror = route.action().getMirror();
        return TrafficTarget.newBuilder()
                .setService(mirror.getService())
                .setSubset(mirror.getSubset())
                .build();
    }

    private boolean usesGrpcPort(FlatRoute route) {
        return !route.action().hasRedirect()
                && destinations(route).map(TrafficTarget::getService).anyMatch(hasGrpcPort);
    }

    /** Adds a route, after the narrower copies of it that some kinds of requests need. */
    private void add(FlatRoute route, List<Route> to) {
        RouteMatch match = RouteMatchBuilder.of(route.match(), nodeInfo);
        if (usesGrpcPort(route)) {
            to.add(route(route, RouteMatchBuilder.onlyGrpc(match), true).build());
        }
        Route usual = route(route, match, false).build();
        if (nodeInfo.isProxy()
                && usual.getRoute().hasRetryPolicy()
                && route.action().getRules().hasRetry()
                && route.action().getRules().getRetry().getOnCount() == 0) {
            Route.Builder careful = usual.toBuilder().setMatch(RouteMatchBuilder.onlyNonIdempotent(match));
            careful.getRouteBuilder()
                    .setRetryPolicy(
                            RouteRuleBuilder.onlyIfUnsent(usual.getRoute().getRetryPolicy()));
            to.add(careful.build());
        }
        if (usual.getRedirect().getHttpsRedirect()
                && usual.getRedirect().getHostRedirect().isEmpty()) {
            // Envoy would keep the port of the plaintext request, unless it is 80.
            Route.Builder otherPort = usual.toBuilder().setMatch(RouteMatchBuilder.onlyPlaintextWithPort(match));
            otherPort.getRedirectBuilder().setPortRedirect(HTTPS_PORT);
            to.add(otherPort.build());
        }
        to.add(usual);
    }

    private Route.Builder route(FlatRoute route, RouteMatch match, boolean grpc) {
        Route.Builder result =
                Route.newBuilder().setName(route.action().getName()).setMatch(match);
        TrafficRules rules = route.action().getRules();
        if (rules.hasFault()) {
            result.putTypedPerFilterConfig(
                    ApiListenerBuilder.FAULT, Any.pack(RouteRuleBuilder.fault(rules.getFault())));
        }
        if (nodeInfo.isProxy()) {
            ProxyRoute.complete(result, route, name, nodeInfo.envoy());
            if (rules.hasIdleTimeoutMs() && !route.followed().isEmpty()) {
                overrideIdleTimeout(result);
            }
        }
        return result.hasRedirect() ? result : result.setRoute(action(route, rules, grpc));
    }

    /** Keeps the sidecars of a route's targets from applying the idle timeout of their own policy. */
    public static void overrideIdleTimeout(Route.Builder route) {
        route.addRequestHeadersToAddBuilder()
                .setAppendAction(HeaderValueOption.HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD)
                .getHeaderBuilder()
                .setKey(IDLE_TIMEOUT_HEADER)
                .setValue("caller");
    }

    private RouteAction action(FlatRoute route, TrafficRules rules, boolean grpc) {
        RouteAction.Builder action = RouteAction.newBuilder();
        List<TrafficTarget> targets = route.targets();
        if (targets.size() == 1) {
            action.setCluster(cluster(targets.get(0), grpc));
        } else {
            // A target of weight 0 stays, so that clients have its connections ready.
            targets.forEach(target -> action.getWeightedClustersBuilder()
                    .addClustersBuilder()
                    .setName(cluster(target, grpc))
                    .setWeight(UInt32Value.of(target.getWeight())));
        }
        com.google.protobuf.Duration timeout = Durations.fromMillis(rules.getTimeoutMs());
        // A proxy would respond with 408 when this limit expires, as if its caller had been slow.
        if (rules.getTimeoutMs() > 0 && !nodeInfo.isProxy()) {
            action.getMaxStreamDurationBuilder().setMaxStreamDuration(timeout);
        }
        if (rules.getRetry().getAttempts() > 1) {
            action.setRetryPolicy(RouteRuleBuilder.retry(rules.getRetry(), nodeInfo));
        } else if (nodeInfo.isProxy() && !rules.hasRetry()) {
            action.setRetryPolicy(RouteRuleBuilder.UNSENT);
        }
        if (!route.hashHeader().isEmpty()) {
            action.addHashPolicyBuilder()
                    .getHeaderBuilder()
                    .setHeaderName(route.hashHeader().toLowerCase(Locale.ROOT));
        }
        if (nodeInfo.isProxy()) {
            // Zero turns off Envoy's default of 15 seconds, which would also cut off streams.
            action.setTimeout(timeout);
            if (rules.hasIdleTimeoutMs()) {
                action.setIdleTimeout(Durations.fromMillis(rules.getIdleTimeoutMs()));
            }
            ProxyRoute.complete(action, route, route.action().hasMirror() ? cluster(mirror(route), grpc) : "");
        }
        return action.build();
    }

    private String cluster(TrafficTarget target, boolean grpc) {
        return name.cluster(target, grpc && hasGrpcPort.test(target.getService()));
    }
}
