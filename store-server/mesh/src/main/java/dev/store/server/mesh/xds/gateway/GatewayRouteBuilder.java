package dev.store.server.mesh.xds.gateway;

import com.google.protobuf.util.Durations;
import dev.store.api.v1.GatewayFixedResponse;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.server.mesh.gateway.AmbiguousPath;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.gateway.Listeners;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.policy.PathCondition;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.RateLimitFilters;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.RouteBuilder;
import dev.store.server.mesh.xds.resource.RouteMatchBuilder;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import dev.store.server.mesh.xds.v3.DataSource;
import dev.store.server.mesh.xds.v3.DirectResponseAction;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.RouteAction;
import dev.store.server.mesh.xds.v3.StringMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the Envoy routes for one route of a gateway, merged with the traffic policies of its targets. */
final class GatewayRouteBuilder {

    private static final int OK = 200;
    private static final String NO_CLUSTER = ProxyResources.STATIC_CLUSTER + "none";

    private final EffectiveRoute route;
    private final String namespace;
    private final NodeInfo nodeInfo;
    private final ResolvedPolicy resolved;
    private final RouteBuilder builder;

    /**
     * @param policies the policy of a service in the route's namespace; null if it has none, or if the proxy may not read it
     * @param hasGrpcPort whether such a service takes gRPC calls on a separate port
     */
    GatewayRouteBuilder(
            EffectiveRoute route,
            NodeInfo nodeInfo,
            Function<String, @Nullable TrafficPolicy> policies,
            Predicate<String> hasGrpcPort) {
        this.route = route;
        this.nodeInfo = nodeInfo;
        this.namespace = route.namespace(nodeInfo.namespace());
        this.resolved = route.resolve(nodeInfo.namespace(), policies);
        ResourceName name =
                Objects.requireNonNull(ResourceName.parse(namespace + "/" + EffectiveRoute.SELF, namespace));
        this.builder = new RouteBuilder(name, resolved, nodeInfo, hasGrpcPort);
    }

    /** Adds the names of the clusters that the routes lead to. */
    void addClusters(Set<String> to) {
        builder.addClusters(to);
        to.remove(namespace + "/" + EffectiveRoute.SELF);
    }

    /** Reports the rate limits that come from the targets' policies. */
    void forEachLimit(BiConsumer<RateLimitFilters.Bucket, TrafficRateLimit> action) {
        builder.forEachLimit(action);
    }

    /** The routes in order. */
    List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        AmbiguousPath.of(route).forEach(path -> routes.add(GatewayFilters.refuse(path)));
        EffectiveRoute preflight = route.preflight();
        if (preflight != null) {
            // The CORS filter responds, but only on a route that names a cluster.
            matchesOf(preflight)
                    .forEach(each ->
                            addWithCors(each.setRoute(RouteAction.newBuilder().setCluster(NO_CLUSTER)), routes));
        }
        if (route.maxRequestSize() > 0) {
            matchesOf(route.withMatches(route.route().getMatchesList()))
                    .forEach(each ->
                            addWithCors(GatewayFilters.refuseDeclaredSize(each, route.maxRequestSize()), routes));
        }
        for (String host : route.hostsOfTargets(resolved)) {
            String authority = "(?i)" + GatewayFilters.wildcardRegex(host) + "(:[0-9]+)?";
            routesFor(host)
                    .map(each -> each.setMatch(RouteMatchBuilder.withAuthority(each.getMatch(), authority)))
                    .forEach(each -> add(each, routes));
        }
        routesFor(HostPatterns.ANY).forEach(each -> add(each, routes));
        return routes;
    }

    /** The routes for the matches of a route that has no targets. The caller replaces their action. */
    private Stream<Route.Builder> matchesOf(EffectiveRoute bare) {
        return new GatewayRouteBuilder(bare, nodeInfo, service -> null, service -> false).routesFor(HostPatterns.ANY);
    }

    private Stream<Route.Builder> routesFor(String host) {
        Set<String> claimHeaders = EffectiveRoute.claimHeaders(route.gateway());
        return builder.routes(host, PathCondition.ANY).stream()
                .filter(each -> each.getName().equals(route.label()))
                .map(each -> {
                    // See EffectiveRoute.resolve. A header that a route itself removes is listed twice, and stays.
                    List<String> removed = new ArrayList<>(each.getRequestHeadersToRemoveList());
                    claimHeaders.forEach(removed::remove);
                    return each.toBuilder().clearRequestHeadersToRemove().addAllRequestHeadersToRemove(removed);
                });
    }

    private void add(Route.Builder each, List<Route> to) {
        if (route.route().hasResponse()) {
            respond(each, route.route().getResponse());
        } else if (each.hasRoute()
                && (route.route().hasIdleTimeoutMs() || !each.getRoute().hasIdleTimeout())) {
            each.getRouteBuilder().setIdleTimeout(Durations.fromMillis(route.idleTimeoutMs()));
        }
        if (route.route().hasIdleTimeoutMs()) {
            RouteBuilder.overrideIdleTimeout(each);
        }
        if (each.getRedirect().getPortRedirect() != 0) {
            Listeners.publicHttpsPort(route.gateway()).ifPresent(each.getRedirectBuilder()::setPortRedirect);
        }
        if (!route.jwt().isEmpty()) {
            JwtFilter.require(each, route.jwt());
        }
        GatewayRateLimits.enable(each, route);
        if (route.maxRequestSize() > 0 && each.hasRoute()) {
            // Buffering waits for the end of the request, which a WebSocket never reaches.
            Route.Builder webSocket = each.clone();
            webSocket
                    .getMatchBuilder()
                    .addHeadersBuilder()
                    .setName("upgrade")
                    .setStringMatch(
                            StringMatcher.newBuilder().setExact("websocket").setIgnoreCase(true));
            to.add(webSocket.build());
            GatewayFilters.limitSize(each, route.maxRequestSize());
        }
        addWithCors(each, to);
    }

    private void addWithCors(Route.Builder each, List<Route> to) {
        if (route.cors().getOriginsCount() > 0) {
            GatewayFilters.dropAllowedOrigin(each);
            // The response names the request's origin, so caches must keep origins apart. Envoy does not say so itself.
            each.addResponseHeadersToAddBuilder()
                    .getHeaderBuilder()
                    .setKey("vary")
                    .setValue("origin");
            if (each.hasRoute()) {
                GatewayFilters.allowOrigins(each, route.cors());
            } else {
                to.add(GatewayFilters.forAllowedOrigins(each.clone(), route.cors()));
            }
        }
        to.add(each.build());
    }

    private static void respond(Route.Builder route, GatewayFixedResponse response) {
        DirectResponseAction.Builder action =
                DirectResponseAction.newBuilder().setStatus(response.getStatus() == 0 ? OK : response.getStatus());
        if (!response.getBody().isEmpty()) {
            action.setBody(DataSource.newBuilder().setInlineString(response.getBody()));
        }
        if (!response.getContentType().isEmpty()) {
            GatewayFilters.setResponseHeader(
                    route, "content-type", response.getContentType().replace("%", "%%"));
        }
        route.setDirectResponse(action);
    }
}
