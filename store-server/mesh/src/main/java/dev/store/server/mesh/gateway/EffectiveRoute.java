package dev.store.server.mesh.gateway;

import dev.store.api.Limits;
import dev.store.api.internal.WorkBudget;
import dev.store.api.v1.GatewayCors;
import dev.store.api.v1.GatewayHost;
import dev.store.api.v1.GatewayRateLimit;
import dev.store.api.v1.GatewayRoute;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficValueMatch;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.policy.IdentityHeaders;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.policy.RouteSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A route of a gateway, with the settings that it inherits from its host and from the gateway. The proxies'
 * configuration and {@code explain} are both derived from it, so they agree.
 *
 * @param position such as {@code hosts[0].routes[1]}
 * @param limitedBefore the number of the host's earlier routes that have rate limits
 */
public record EffectiveRoute(
        GatewaySpec gateway, GatewayHost host, GatewayRoute route, String position, int limitedBefore) {

    /** In {@code jwt}, admits requests without a token. */
    public static final String NO_TOKEN = "none";

    private static final long IDLE_TIMEOUT_MS = 300_000;

    /** Stands for the gateway where the traffic model needs a service. No service can have this name. */
    public static final String SELF = "(gateway)";

    /**
     * A rate limit of a route.
     *
     * @param bucket names its token bucket, which the routes that inherit the limit share
     * @param level 0 for a limit of the route, 1 for one of its host, and 2 for one of the gateway
     */
    public record Limit(String bucket, int level, GatewayRateLimit limit) {}

    /** The routes of one host, in order. */
    public static List<EffectiveRoute> of(GatewaySpec gateway, int hostIndex) {
        GatewayHost host = gateway.getHosts(hostIndex);
        List<EffectiveRoute> routes = new ArrayList<>();
        int limited = 0;
        for (GatewayRoute each : host.getRoutesList()) {
            routes.add(new EffectiveRoute(gateway, host, each, position(hostIndex, routes.size()), limited));
            if (each.getRateLimitsCount() > 0) {
                limited++;
            }
        }
        return List.copyOf(routes);
    }

    /** The routes of all hosts. */
    public static List<EffectiveRoute> of(GatewaySpec gateway) {
        return IntStream.range(0, gateway.getHostsCount())
                .boxed()
                .flatMap(host -> of(gateway, host).stream())
                .toList();
    }

    static String position(int host, int route) {
        return "hosts[" + host + "].routes[" + route + "]";
    }

    /** The headers that carry claims, in lower case. No client may send them. */
    public static SortedSet<String> claimHeaders(GatewaySpec gateway) {
        return gateway.getIssuersList().stream()
                .flatMap(issuer -> issuer.getClaimHeadersMap().values().stream())
                .map(header -> header.toLowerCase(Locale.ROOT))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The name of the route, or else its position. */
    public String label() {
        return route.getName().isEmpty() ? position : route.getName();
    }

    /** The namespace of the targets, given that of the gateway. */
    public String namespace(String own) {
        return route.getNamespace().isEmpty() ? own : route.getNamespace();
    }

    /** The accepted issuers in sorted order, with {@link #NO_TOKEN} if the token is optional; empty if none is checked. */
    public List<String> jwt() {
        List<String> names = route.getJwtCount() > 0
                ? route.getJwtList()
                : host.getJwtCount() > 0 ? host.getJwtList() : gateway.getJwtList();
        return names.equals(List.of(NO_TOKEN))
                ? List.of()
                : names.stream().sorted().toList();
    }

    /** The CORS settings, which have no origins if CORS is off. */
    public GatewayCors cors() {
        return route.hasCors() ? route.getCors() : host.hasCors() ? host.getCors() : gateway.getCors();
    }

    /** In bytes; 0 means unlimited. */
    public long maxRequestSize() {
        return route.hasMaxRequestSize()
                ? route.getMaxRequestSize()
                : host.hasMaxRequestSize() ? host.getMaxRequestSize() : gateway.getMaxRequestSize();
    }

    /** The idle timeout of a request; 0 means none. */
    public long idleTimeoutMs() {
        if (route.hasIdleTimeoutMs() || host.hasIdleTimeoutMs()) {
            return route.hasIdleTimeoutMs() ? route.getIdleTimeoutMs() : host.getIdleTimeoutMs();
        }
        return gateway.hasIdleTimeoutMs() ? gateway.getIdleTimeoutMs() : IDLE_TIMEOUT_MS;
    }

    /** The rate limits of the route, its host and the gateway, which all apply. */
    public List<Limit> limits() {
        List<Limit> limits = new ArrayList<>();
        // A new bucket name refills buckets, so it must not depend on other hosts or on routes without limits.
        String own = route.getName().isEmpty() ? "@" + limitedBefore : "/" + route.getName();
        add(limits, host.getNames(0) + own, 0, route.getRateLimitsList());
        add(limits, host.getNames(0), 1, host.getRateLimitsList());
        add(limits, "", 2, gateway.getRateLimitsList());
        return limits;
    }

    private static void add(List<Limit> to, String owner, int level, List<GatewayRateLimit> limits) {
        for (int i = 0; i < limits.size(); i++) {
            to.add(new Limit(owner + "#" + i, level, limits.get(i)));
        }
    }

    /** The route as the only one of a traffic policy. */
    public TrafficPolicy asPolicy() {
        return TrafficPolicy.newBuilder()
                .setService(SELF)
                .addRoutes(asTrafficRoute(route).toBuilder().setName(label()))
                .build();
    }

    /**
     * Merges the route with the traffic policies of its targets. Of the resulting routes, only those named {@link
     * #label} belong to the gateway.
     *
     * <p>A proxy selects the route before it verifies the token, when a claim header can only be the client's own. The
     * targets' routes must not match on such a value, so here the route removes these headers. The proxy's route must
     * not, because it runs after the verified claims were added.
     *
     * @param own the namespace of the gateway
     */
    public ResolvedPolicy resolve(String own, Function<String, @Nullable TrafficPolicy> policies) {
        RouteSource source = RouteSource.of(own, /* isGateway= */ true, gateway.getGateway(), namespace(own));
        TrafficPolicy.Builder policy = asPolicy().toBuilder();
        claimHeaders(gateway)
                .forEach(header ->
                        policy.getRoutesBuilder(0).getRequestHeadersBuilder().addRemove(header));
        IdentityHeaders identity = new IdentityHeaders(claimHeaders(gateway));
        Function<String, @Nullable TrafficPolicy> lookup = service -> {
            TrafficPolicy target = policies.apply(service);
            return target == null ? null : identity.withoutChanges(target);
        };
        int routes = gateway.getHostsList().stream()
                .mapToInt(GatewayHost::getRoutesCount)
                .sum();
        Optional<ResolvedPolicy> merged = WorkBudget.attempt(
                        WorkBudget.STEPS / routes, () -> new ResolvedPolicy(policy.build(), source, lookup))
                .filter(resolved -> mergedBytes(resolved) <= Limits.GATEWAY_MERGED_BYTES / routes);
        if (merged.isPresent()) {
            return merged.get();
        }
        ResolvedPolicy alone =
                new ResolvedPolicy(policy.build(), source, service -> onlyConsent(policies.apply(service)));
        alone.notes()
                .add("route " + label()
                        + " ignores the policies of its targets, because the merged routes would be too large");
        return alone;
    }

    private long mergedBytes(ResolvedPolicy resolved) {
        long bytes = resolved.routes().stream()
                .mapToLong(flat ->
                        flat.match().getSerializedSize() + (long) flat.action().getSerializedSize())
                .sum();
        return bytes * (1 + hostsOfTargets(resolved).size());
    }

    private static @Nullable TrafficPolicy onlyConsent(@Nullable TrafficPolicy policy) {
        return policy == null || !policy.hasConsent()
                ? null
                : TrafficPolicy.newBuilder()
                        .setService(policy.getService())
                        .setConsent(policy.getConsent())
                        .build();
    }

    /** The host patterns that the merged routes test and that a request to this host can match, the narrowest first. */
    public List<String> hostsOfTargets(ResolvedPolicy resolved) {
        return resolved.routes().stream()
                .flatMap(flat -> HostPatterns.of(flat.conditions()).stream())
                .distinct()
                .filter(pattern -> !pattern.equals(HostPatterns.ANY)
                        && host.getNamesList().stream()
                                .anyMatch(name ->
                                        HostPatterns.covers(name, pattern) || HostPatterns.covers(pattern, name)))
                .sorted(HostPatterns.NARROWEST_FIRST)
                .toList();
    }

    /**
     * A route that matches the CORS preflights of this route's requests; null if it has no CORS. A preflight has neither the
     * method nor the headers of the request that it announces.
     */
    public @Nullable EffectiveRoute preflight() {
        if (cors().getOriginsCount() == 0) {
            return null;
        }
        List<TrafficMatch> matches =
                route.getMatchesCount() == 0 ? List.of(TrafficMatch.getDefaultInstance()) : route.getMatchesList();
        return withMatches(matches.stream()
                .map(match -> match.toBuilder()
                        .clearMethods()
                        .addMethods("OPTIONS")
                        .clearHeaders()
                        .addHeaders(
                                TrafficValueMatch.newBuilder().setName("origin").setRegex(".+"))
                        .addHeaders(TrafficValueMatch.newBuilder()
                                .setName("access-control-request-method")
                                .setRegex(
                                        match.getMethodsCount() == 0 ? ".+" : String.join("|", match.getMethodsList())))
                        .build())
                .toList());
    }

    /** A route in this place that has the given matches and does nothing. */
    public EffectiveRoute withMatches(List<TrafficMatch> matches) {
        GatewayRoute bare = GatewayRoute.newBuilder()
                .setName(label())
                .addAllMatches(matches)
                .build();
        return new EffectiveRoute(gateway, host, bare, position, limitedBefore);
    }

    /** The part of a route that traffic policies also have. */
    static TrafficRoute asTrafficRoute(GatewayRoute route) {
        TrafficRoute.Builder result = TrafficRoute.newBuilder()
                .setName(route.getName())
                .addAllMatches(route.getMatchesList())
                .addAllTargets(route.getTargetsList())
                .setRequestHeaders(route.getRequestHeaders())
                .setResponseHeaders(route.getResponseHeaders());
        if (route.hasRedirect()) {
            result.setRedirect(route.getRedirect());
        }
        if (route.hasRewrite()) {
            result.setRewrite(route.getRewrite());
        }
        if (route.hasMirror()) {
            result.setMirror(route.getMirror());
        }
        if (route.hasTimeoutMs()) {
            result.getRulesBuilder().setTimeoutMs(route.getTimeoutMs());
        }
        if (route.hasRetry()) {
            result.getRulesBuilder().setRetry(route.getRetry());
        }
        if (route.hasFault()) {
            result.getRulesBuilder().setFault(route.getFault());
        }
        return result.build();
    }
}
