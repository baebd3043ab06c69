package dev.store.server.mesh.traffic;

import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.TrafficCall;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.TrafficBreaker;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.TrafficTarget;
import dev.store.server.mesh.policy.FlatRoute;
import dev.store.server.mesh.policy.ResolvedPolicy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The parts of a traffic policy that the client libraries apply without a proxy, and those that they ignore. */
final class ClientPolicies {
    private static final Set<Balancing> NEEDS_CALLS = Set.of(
            Balancing.BALANCING_LEAST_REQUESTS, Balancing.BALANCING_PEAK_EWMA, Balancing.BALANCING_CONSISTENT_HASH);

    private static final TrafficMatch EVERY_PATH =
            TrafficMatch.newBuilder().setPathPrefix("/").build();

    /** A call without attributes, as the Java client describes it. */
    static final TrafficCall PLAIN_CALL = new TrafficCall() {
        @Override
        public String path() {
            return "/";
        }

        @Override
        public String method() {
            return "GET";
        }
    };

    private ClientPolicies() {}

    /** Reduces a policy as {@code TrafficWatchRequest.default_route_only} describes. */
    static TrafficPolicy defaultRouteOnly(TrafficPolicy policy) {
        TrafficPolicy.Builder reduced = TrafficPolicy.newBuilder()
                .setService(policy.getService())
                .setBalancing(policy.getBalancing())
                .setSlowStartMs(policy.getSlowStartMs())
                .addAllFailoverZones(policy.getFailoverZonesList());
        new RouteMatching(policy).route(PLAIN_CALL).ifPresent(route -> {
            List<TrafficTarget> targets = route.getTargetsList().stream()
                    .map(target -> target.toBuilder()
                            .setWeight(TrafficShares.weight(route, target))
                            .build())
                    .filter(target -> target.getWeight() > 0)
                    .toList();
            reduced.addRoutesBuilder().addAllTargets(targets);
            targets.stream()
                    .map(TrafficTarget::getSubset)
                    .distinct()
                    .forEach(name -> TrafficShares.subset(policy, name).ifPresent(reduced::addSubsets));
        });
        return reduced.build();
    }

    /** The fields that only proxies apply. */
    static List<String> ignoredWithRoutes(TrafficPolicy policy, ResolvedPolicy resolved) {
        TrafficBreaker breaker = policy.getBreaker();
        return names(Stream.of(
                Map.entry("redirect", anyRoute(resolved, TrafficRoute::hasRedirect)),
                Map.entry("rewrite", anyRoute(resolved, TrafficRoute::hasRewrite)),
                Map.entry("mirror", anyRoute(resolved, TrafficRoute::hasMirror)),
                Map.entry(
                        "requestHeaders",
                        anyRoute(resolved, route -> route.getRequestHeaders().getSerializedSize() > 0)),
                Map.entry(
                        "responseHeaders",
                        anyRoute(resolved, route -> route.getResponseHeaders().getSerializedSize() > 0)),
                Map.entry("rateLimit", anyRules(resolved, TrafficRules::hasRateLimit)),
                Map.entry("fault", anyRules(resolved, TrafficRules::hasFault)),
                Map.entry("idleTimeout", anyRules(resolved, rules -> rules.getIdleTimeoutMs() > 0)),
                Map.entry("connectionIdleTimeout", policy.getConnectionIdleTimeoutMs() > 0),
                Map.entry("breaker.maxConnections", breaker.getMaxConnections() > 0),
                Map.entry("breaker.maxPending", breaker.getMaxPending() > 0),
                Map.entry(
                        "tls",
                        policy.hasTls()
                                || anyRoute(
                                        resolved,
                                        route -> route.getTargetsList().stream().anyMatch(TrafficTarget::hasTls)))));
    }

    /** Those, and the fields that need the attributes or the outcome of a call. */
    static List<String> ignoredWithDefaultRoute(TrafficPolicy policy, ResolvedPolicy resolved) {
        TrafficBreaker breaker = policy.getBreaker();
        TrafficMatch first = resolved.routes().get(0).match();
        List<String> more = names(Stream.of(
                Map.entry("matches", resolved.routes().size() > 1 && !first.equals(EVERY_PATH)),
                Map.entry("timeout", anyRules(resolved, rules -> rules.getTimeoutMs() > 0)),
                Map.entry("retry", anyRules(resolved, TrafficRules::hasRetry)),
                Map.entry(
                        "ejection", policy.hasEjection() && policy.getEjection().getAfterFailures() >= 0),
                Map.entry("balancing", NEEDS_CALLS.contains(policy.getBalancing())),
                Map.entry("breaker.maxRequests", breaker.getMaxRequests() > 0),
                Map.entry("breaker.maxRetries", breaker.getMaxRetries() > 0)));
        return Stream.concat(more.stream(), ignoredWithRoutes(policy, resolved).stream())
                .toList();
    }

    private static List<String> names(Stream<Map.Entry<String, Boolean>> isSet) {
        return isSet.filter(Map.Entry::getValue).map(Map.Entry::getKey).toList();
    }

    private static boolean anyRoute(ResolvedPolicy resolved, Predicate<TrafficRoute> test) {
        return resolved.routes().stream().map(FlatRoute::action).anyMatch(test);
    }

    private static boolean anyRules(ResolvedPolicy resolved, Predicate<TrafficRules> test) {
        return anyRoute(resolved, route -> test.test(route.getRules()));
    }
}
