package dev.store.server.mesh.policy;

import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.RouteRules;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficMirror;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A traffic policy route in normalized form: it has a single match, and all inherited settings are filled in. Proxies,
 * gRPC clients, the Java client and {@code explain} all derive their routing from these routes, so they all route a
 * call in the same way.
 *
 * @param paths conditions that the path must all meet; never empty
 * @param conditions the other conditions; its path fields are unset
 * @param action the label, targets, rules and changes. Targets and the mirror name their service, subsets are named
 *     {@code SUBSET@SERVICE} after the policy that defines them, and weights add up to {@link #TOTAL_WEIGHT}. The paths
 *     of its rewrite and its redirect are unset.
 * @param change how the rewrite or the redirect changes the path
 * @param bucket names the token bucket of the rate limit: {@code SERVICE} or {@code SERVICE/ROUTE}; empty without a
 *     limit
 * @param hashHeader the header for consistent hashing; empty if there is none
 * @param followed human-readable names of the routes of other services that were merged into this one
 */
public record FlatRoute(
        List<PathCondition> paths,
        TrafficMatch conditions,
        TrafficRoute action,
        PathChange change,
        String bucket,
        String hashHeader,
        List<String> followed) {
    /** Weights are parts per million, so that a share of a share keeps its precision. */
    public static final int TOTAL_WEIGHT = 1_000_000;

    /** The routes of one policy in order, without those of the services that they lead to. The last route matches every call. */
    static List<FlatRoute> of(TrafficPolicy policy) {
        List<FlatRoute> routes = new ArrayList<>();
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            TrafficRoute route = policy.getRoutes(i);
            FlatRoute template = template(policy, route, RouteMatching.label(route, i));
            for (TrafficMatch match : MatchValidator.of(route)) {
                PathCondition.of(match).forEach(path -> template.expand(route, match, path, routes));
            }
        }
        routes.removeIf(route -> !route.paths.get(0).isSatisfiable());
        if (routes.isEmpty() || !routes.get(routes.size() - 1).matchesAll()) {
            routes.add(template(policy, TrafficRoute.getDefaultInstance(), ""));
        }
        return routes;
    }

    private static FlatRoute template(TrafficPolicy policy, TrafficRoute route, String label) {
        String service = policy.getService();
        TrafficRoute.Builder action =
                route.toBuilder().setName(label).clearMatches().clearTargets().setRules(RouteRules.of(policy, route));
        for (TrafficTarget target : route.getTargetsList()) {
            TrafficTarget.Builder flat = action.addTargetsBuilder()
                    .setService(target.getService().isEmpty() ? service : target.getService())
                    .setPort(target.getPort())
                    .setSubset(qualified(target.getSubset(), service))
                    .setWeight(TrafficShares.weight(route, target) * (TOTAL_WEIGHT / TrafficShares.WHOLE));
            if (target.hasTls()) {
                flat.setTls(TargetTls.withDefaults(target.getTls(), flat.getService()));
            }
        }
        if (route.getTargetsCount() == 0) {
            action.addTargetsBuilder().setService(service).setWeight(TOTAL_WEIGHT);
        }
        if (route.hasMirror()) {
            TrafficMirror mirror = route.getMirror();
            action.getMirrorBuilder()
                    .setService(mirror.getService().isEmpty() ? service : mirror.getService())
                    .setSubset(qualified(mirror.getSubset(), service));
        }
        if (route.hasRewrite()) {
            action.getRewriteBuilder().clearPath();
        }
        if (route.hasRedirect()) {
            action.getRedirectBuilder().clearPath();
        }
        String bucket = route.getRules().hasRateLimit()
                ? service + "/" + label
                : policy.getRules().hasRateLimit() ? service : "";
        return new FlatRoute(
                List.of(PathCondition.ANY),
                TrafficMatch.getDefaultInstance(),
                action.build(),
                PathChange.NONE,
                bucket,
                policy.getHashHeader(),
                List.of());
    }

    static String qualified(String subset, String definer) {
        return subset.isEmpty() ? "" : subset + "@" + definer;
    }

    /** The name of a target's subset in the policy that defines it; empty for all instances. */
    public static String subsetName(String qualified) {
        return qualified.isEmpty() ? "" : qualified.substring(0, qualified.indexOf('@'));
    }

    /** The service whose policy defines a target's subset; empty for all instances. */
    public static String subsetDefiner(String qualified) {
        return qualified.substring(qualified.indexOf('@') + 1);
    }

    /** A prefix is replaced only where it ends at a segment boundary, and exactly one slash separates the rest of the path. */
    private void expand(TrafficRoute route, TrafficMatch match, PathCondition path, List<FlatRoute> to) {
        TrafficMatch others =
                match.toBuilder().clearPath().clearPathPrefix().clearPathRegex().build();
        String replacement = route.hasRedirect()
                ? route.getRedirect().getPath()
                : route.getRewrite().getPath();
        if (replacement.isEmpty() || match.getPathPrefix().isEmpty()) {
            to.add(with(path, others, PathChange.whole(replacement)));
            return;
        }
        String directory = withSlash(path.value());
        if (!directory.equals(path.value()) || !replacement.endsWith("/")) {
            to.add(with(PathCondition.exact(path.value()), others, PathChange.whole(replacement)));
        }
        to.add(with(PathCondition.prefix(directory), others, new PathChange(directory, withSlash(replacement))));
        if (!directory.equals(path.value())) {
            to.add(with(path, others, route.hasRedirect() ? PathChange.whole(replacement) : PathChange.NONE));
        }
    }

    private static String withSlash(String path) {
        return path.endsWith("/") ? path : path + "/";
    }

    private FlatRoute with(PathCondition path, TrafficMatch others, PathChange pathChange) {
        return new FlatRoute(List.of(path), others, action, pathChange, bucket, hashHeader, followed);
    }

    /** This route for the paths that also meet a condition; null if there are none. */
    public @Nullable FlatRoute within(PathCondition path) {
        List<PathCondition> both = PathCondition.and(paths, List.of(path));
        return both.isEmpty() ? null : new FlatRoute(both, conditions, action, change, bucket, hashHeader, followed);
    }

    FlatRoute withAction(TrafficRoute other) {
        return new FlatRoute(paths, conditions, other, change, bucket, hashHeader, followed);
    }

    /** This route with the share of some targets divided among others. */
    FlatRoute withTargets(Map<TrafficTarget, List<TrafficTarget>> replaced) {
        return replaced.isEmpty()
                ? this
                : withAction(action.toBuilder()
                        .clearTargets()
                        .addAllTargets(RouteMerge.targets(action.getTargetsList(), replaced))
                        .build());
    }

    boolean matchesAll() {
        return paths.equals(List.of(PathCondition.ANY)) && conditions.equals(TrafficMatch.getDefaultInstance());
    }

    /** All conditions as one match. Path conditions after the first become conditions on the {@code :path} header. */
    public TrafficMatch match() {
        TrafficMatch.Builder match = conditions.toBuilder();
        PathCondition first = paths.get(0);
        switch (first.kind()) {
            case EXACT -> match.setPath(first.value());
            case PREFIX -> match.setPathPrefix(first.value());
            case REGEX -> match.setPathRegex(first.value());
        }
        paths.stream().skip(1).forEach(path -> match.addHeaders(path.asHeader()));
        return match.build();
    }

    /** The targets, with weights in percent if that loses no precision. */
    public List<TrafficTarget> targets() {
        int percent = TOTAL_WEIGHT / TrafficShares.WHOLE;
        List<TrafficTarget> targets = action.getTargetsList();
        return targets.stream().anyMatch(target -> target.getWeight() % percent != 0)
                ? targets
                : targets.stream()
                        .map(target -> target.toBuilder()
                                .setWeight(target.getWeight() / percent)
                                .build())
                        .toList();
    }
}
