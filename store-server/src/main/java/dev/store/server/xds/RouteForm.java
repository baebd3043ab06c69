package dev.store.server.xds;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.util.Durations;
import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.RouteRules;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficTarget;
import dev.store.server.xds.v3.Route;
import dev.store.server.xds.v3.RouteAction;
import dev.store.server.xds.v3.RouteConfiguration;
import dev.store.server.xds.v3.RouteMatch;
import dev.store.server.xds.v3.VirtualHost;
import dev.store.server.xds.v3.WeightedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Routes: where calls of a service go by its traffic policy. */
final class RouteForm {
    private static final TrafficRoute TO_ALL = TrafficRoute.getDefaultInstance();

    private final ResourceName name;
    private final Subject subject;
    private final TrafficPolicy policy;
    private final Viewer viewer;

    RouteForm(ResourceName name, Subject subject, Viewer viewer) {
        this.name = name;
        this.subject = subject;
        this.policy = subject.policy();
        this.viewer = viewer;
    }

    /** All routes of a service, for who calls nothing else by them. */
    RouteConfiguration configuration() {
        RouteConfiguration.Builder made = RouteConfiguration.newBuilder().setName(name.written());
        Hosts.named(policy).forEach(host -> made.addVirtualHosts(host(host)));
        return made.addVirtualHosts(host(Hosts.ANY)).build();
    }

    private VirtualHost host(String host) {
        return VirtualHost.newBuilder()
                .setName(host)
                .addDomains(host)
                .addAllRoutes(routes(host))
                .build();
    }

    /** The routes of calls to a host, in order; the last one takes all that is left. */
    List<Route> routes(String host) {
        List<Route> routes = new ArrayList<>();
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            TrafficRoute route = policy.getRoutes(i);
            // gRPC refuses all routes for one that it cannot follow.
            if (!route.hasRedirect() || viewer.isProxy()) {
                String label = RouteMatching.label(route, i);
                MatchForm.of(route, host, viewer)
                        .forEach(match -> routes.add(
                                route(route, match, route).setName(label).build()));
            }
        }
        return isLast(routes) ? routes : with(routes, route(TO_ALL, MatchForm.ALL, null));
    }

    private static boolean isLast(List<Route> routes) {
        return !routes.isEmpty() && routes.get(routes.size() - 1).getMatch().equals(MatchForm.ALL);
    }

    private static List<Route> with(List<Route> routes, Route.Builder last) {
        routes.add(last.build());
        return routes;
    }

    private Route.Builder route(TrafficRoute route, RouteMatch match, @Nullable TrafficRoute own) {
        Route.Builder made = Route.newBuilder().setMatch(match);
        TrafficRules rules = RouteRules.of(policy, own);
        if (rules.hasFault()) {
            made.putTypedPerFilterConfig(ListenerForm.FAULT, Any.pack(RuleForm.fault(rules.getFault())));
        }
        if (viewer.isProxy()) {
            ProxyRoute.complete(made, route, rules);
        }
        if (!route.hasRedirect()) {
            made.setRoute(action(route, rules, match));
        }
        return made;
    }

    private RouteAction action(TrafficRoute route, TrafficRules rules, RouteMatch match) {
        RouteAction.Builder action = RouteAction.newBuilder();
        if (route.getTargetsCount() == 0) {
            action.setCluster(name.target("", ""));
        } else if (route.getTargetsCount() == 1) {
            action.setCluster(cluster(route.getTargets(0)));
        } else {
            WeightedCluster.Builder clusters = WeightedCluster.newBuilder();
            // One without calls stays: clients get it ready for the day when it has some.
            route.getTargetsList()
                    .forEach(target -> clusters.addClusters(WeightedCluster.ClusterWeight.newBuilder()
                            .setName(cluster(target))
                            .setWeight(UInt32Value.of(TrafficShares.weight(route, target)))));
            action.setWeightedClusters(clusters);
        }
        Duration timeout = Durations.fromMillis(rules.getTimeoutMs());
        // A proxy would answer this one with 408, as if its caller had been slow.
        if (rules.getTimeoutMs() > 0 && !viewer.isProxy()) {
            action.setMaxStreamDuration(
                    RouteAction.MaxStreamDuration.newBuilder().setMaxStreamDuration(timeout));
        }
        if (rules.getRetry().getAttempts() > 1) {
            action.setRetryPolicy(RuleForm.retry(rules.getRetry(), viewer));
        }
        if (subject.balancing() == Balancing.BALANCING_CONSISTENT_HASH
                && !policy.getHashHeader().isEmpty()) {
            action.addHashPolicy(RouteAction.HashPolicy.newBuilder()
                    .setHeader(RouteAction.HashPolicy.Header.newBuilder()
                            .setHeaderName(policy.getHashHeader().toLowerCase(Locale.ROOT))));
        }
        if (viewer.isProxy()) {
            // Without it a proxy ends calls after some seconds, streams too.
            action.setTimeout(timeout);
            ProxyRoute.complete(action, route, match, name);
        }
        return action.build();
    }

    private String cluster(TrafficTarget target) {
        return name.target(target.getService(), target.getSubset());
    }
}
