package dev.store.server.mesh.policy;

import dev.store.api.Limits;
import dev.store.api.internal.WorkBudget;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTarget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A traffic policy merged with the policies of the services that it routes to. If a gateway's policy routes a call to
 * another service, that service's routes apply next, so its canary release also covers calls through the gateway. xDS
 * has no way to chain route tables, so the routes are merged here.
 *
 * <p>A target that names a subset selects instances directly, so its service's routes are not merged. The same holds
 * for a route that leads back to a service that the call has already passed: the call then goes to the instances of the
 * service that has this route.
 */
public final class ResolvedPolicy {
    /** Bounds the time that resolving takes, whatever the policies of other teams say. */
    private static final int MAX_STEPS = 100_000;

    /** A combination of an outer route with one route for each of the targets that were followed so far. */
    private record Branch(FlatRoute route, Map<TrafficTarget, List<TrafficTarget>> replaced) {}

    private final TrafficPolicy policy;
    private final Function<String, @Nullable TrafficPolicy> lookup;
    private final Map<String, TrafficPolicy> used = new TreeMap<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final ConsentFilter consent;
    private final List<FlatRoute> routes;
    private int steps;

    /**
     * Resolves a policy.
     *
     * @param policy must name its service
     * @param lookup the policy of another service in the same namespace; null if it has none, or if the caller may not read the service
     */
    public ResolvedPolicy(TrafficPolicy policy, Function<String, @Nullable TrafficPolicy> lookup) {
        this(policy, RouteSource.policy(policy.getService()), lookup);
    }

    /** Resolves a policy that stands for another source, such as a gateway. */
    public ResolvedPolicy(TrafficPolicy policy, RouteSource source, Function<String, @Nullable TrafficPolicy> lookup) {
        this.policy = policy;
        this.lookup = lookup;
        this.consent = new ConsentFilter(source, lookup);
        this.routes = WorkBudget.attempt(WorkBudget.SHORT_STEPS, () -> resolve(policy, List.of()))
                .orElseGet(this::unmerged);
        notes.addAll(consent.refusals());
    }

    /** The routes if comparing them with the regular expressions of other policies exceeds the budget. */
    private List<FlatRoute> unmerged() {
        used.clear();
        notes.clear();
        notes.add(
                "the policy of " + policy.getService()
                        + " ignores the policies of its targets, because merging their regular expressions takes too much work");
        return FlatRoute.of(policy).stream()
                .map(route -> consent.apply(route, List.of(policy.getService())))
                .toList();
    }

    /** Whether the policies of other services have changed the routes. */
    public boolean isMerged() {
        return !used.isEmpty() || !consent.refusals().isEmpty();
    }

    /** The routes in order. The last route matches every call. */
    public List<FlatRoute> routes() {
        return routes;
    }

    /** Human-readable notes on the routes of other services that could not be merged. */
    public Set<String> notes() {
        return notes;
    }

    /** The policies of the other services that were followed, by service. */
    public Map<String, TrafficPolicy> followed() {
        return used;
    }

    /** The services whose routes a policy continues with. */
    public static Stream<String> leadsTo(TrafficPolicy policy) {
        return policy.getRoutesList().stream()
                .flatMap(route -> route.getTargetsList().stream())
                .filter(target ->
                        target.getSubset().isEmpty() && !target.getService().isEmpty())
                .map(TrafficTarget::getService);
    }

    /** The services on whose policies the routes of a policy depend, because they continue with them or need their consent. */
    public static Stream<String> dependsOn(TrafficPolicy policy) {
        return policy.getRoutesList().stream().flatMap(TrafficPolicies::targets);
    }

    /**
     * A service and those whose policies can affect its calls, up to the targets of the last policy that is merged.
     *
     * @param next the services that the policy of a service leads to; called at most once for each
     */
    public static Set<String> reach(String service, Function<String, Stream<String>> next) {
        Set<String> reached = new LinkedHashSet<>(List.of(service));
        List<String> last = List.of(service);
        for (int depth = 0; depth <= Limits.TRAFFIC_MERGED_DEPTH + 1 && !last.isEmpty(); depth++) {
            last = last.stream()
                    .flatMap(next)
                    .distinct()
                    .filter(name -> !reached.contains(name))
                    .toList();
            reached.addAll(last);
        }
        return reached;
    }

    /** The routes as a policy for the Java client, in the same order and without the fields that only proxies apply. */
    public TrafficPolicy asPolicy() {
        TrafficPolicy.Builder merged = policy.toBuilder().clearRoutes().clearSubsets();
        for (TrafficPolicy definer :
                Stream.concat(Stream.of(policy), used.values().stream()).toList()) {
            definer.getSubsetsList()
                    .forEach(subset -> merged.addSubsets(
                            subset.toBuilder().setName(FlatRoute.qualified(subset.getName(), definer.getService()))));
        }
        for (FlatRoute route : routes) {
            merged.addRoutesBuilder()
                    .setName(route.action().getName())
                    .addMatches(route.match())
                    .addAllTargets(route.targets())
                    .setRules(route.action().getRules());
        }
        return merged.build();
    }

    /** @param passed the services that a call has passed before it reaches this policy */
    private List<FlatRoute> resolve(TrafficPolicy of, List<String> passed) {
        List<String> chain =
                Stream.concat(passed.stream(), Stream.of(of.getService())).toList();
        Map<String, List<FlatRoute>> inner = new HashMap<>();
        List<FlatRoute> resolved = new ArrayList<>();
        long bytes = 0;
        for (FlatRoute written : FlatRoute.of(of)) {
            FlatRoute route = consent.apply(written, chain);
            steps++;
            List<FlatRoute> merged = follow(route, chain, inner);
            if (merged.size() > 1 || !merged.get(0).followed().isEmpty()) {
                bytes += merged.stream().mapToLong(ResolvedPolicy::bytes).sum();
                if (bytes > Limits.TRAFFIC_MERGED_BYTES) {
                    merged = tooLarge(route, chain);
                }
            }
            resolved.addAll(merged);
        }
        return resolved;
    }

    static long bytes(FlatRoute route) {
        return route.match().getSerializedSize() + (long) route.action().getSerializedSize();
    }

    private List<FlatRoute> tooLarge(FlatRoute route, List<String> chain) {
        notes.add("route " + route.action().getName() + " of " + chain.get(chain.size() - 1)
                + " ignores the policies of its targets, because the merged routes would be too large");
        return List.of(route);
    }

    private List<FlatRoute> follow(FlatRoute route, List<String> chain, Map<String, List<FlatRoute>> inner) {
        String service = chain.get(chain.size() - 1);
        List<Branch> branches = List.of(new Branch(route, Map.of()));
        for (TrafficTarget target : route.action().getTargetsList()) {
            if (!target.getSubset().isEmpty() || target.getService().equals(service) || target.getWeight() == 0) {
                continue;
            }
            if (chain.contains(target.getService())) {
                List<TrafficTarget> own = List.of(TrafficTarget.newBuilder()
                        .setService(service)
                        .setWeight(FlatRoute.TOTAL_WEIGHT)
                        .build());
                branches = branches.stream()
                        .map(branch -> new Branch(branch.route, with(branch.replaced, target, own)))
                        .toList();
                continue;
            }
            List<FlatRoute> next = inner.computeIfAbsent(target.getService(), other -> routesOf(other, chain));
            steps += (int) Math.min(MAX_STEPS + 1L, (long) branches.size() * next.size());
            if (!next.isEmpty() && steps > MAX_STEPS) {
                steps = MAX_STEPS;
                return tooLarge(route, chain);
            }
            if (!next.isEmpty()) {
                branches = branches.stream()
                        .flatMap(branch -> split(branch, target, next).stream())
                        .toList();
            }
        }
        return branches.stream()
                .map(branch -> branch.route.withTargets(branch.replaced))
                .toList();
    }

    /** Empty if the service has no policy to follow. */
    private List<FlatRoute> routesOf(String service, List<String> chain) {
        TrafficPolicy other = lookup.apply(service);
        if (other == null) {
            return List.of();
        }
        if (chain.size() > Limits.TRAFFIC_MERGED_DEPTH || steps >= MAX_STEPS) {
            notes.add("the policy of " + service + " is ignored, because too many policies precede it in the chain");
            return List.of();
        }
        used.put(service, other);
        return resolve(other, chain);
    }

    /** Divides a branch by the routes of one target. */
    private List<Branch> split(Branch branch, TrafficTarget target, List<FlatRoute> inner) {
        FlatRoute outer = branch.route;
        boolean onlyTarget = target.getWeight() == FlatRoute.TOTAL_WEIGHT;
        List<Branch> parts = new ArrayList<>();
        for (FlatRoute next : inner) {
            String name = next.action().getName();
            String label = (name.isEmpty() ? "the default route" : "route " + name) + " of " + target.getService();
            if (!RouteMerge.isPossible(outer, next)) {
                notes.add(label + " is skipped behind route " + outer.action().getName()
                        + ": its pathRegex must start with the literal text "
                        + outer.change().replacement());
                continue;
            }
            List<PathCondition> paths = RouteMerge.paths(outer, next);
            TrafficMatch conditions = paths.isEmpty() ? null : RouteMerge.conditions(outer, next);
            if (conditions == null) {
                continue;
            }
            if (paths.stream().skip(1).anyMatch(path -> path.kind() == PathCondition.Kind.REGEX)) {
                notes.add(
                        label + " and route " + outer.action().getName()
                                + " both have a pathRegex, so the former can also match text in the query; write [^?] instead of a dot");
            }
            List<String> followed = new ArrayList<>(outer.followed());
            followed.add(label);
            followed.addAll(next.followed());
            // A proxy has one timeout and one rewrite for all targets of a route, so only a sole target can contribute
            // its own.
            FlatRoute merged = new FlatRoute(
                    paths,
                    conditions,
                    onlyTarget
                            ? RouteMerge.action(outer.action(), next.action()).build()
                            : outer.action(),
                    onlyTarget ? outer.change().then(next.change()) : outer.change(),
                    onlyTarget && outer.bucket().isEmpty() ? next.bucket() : outer.bucket(),
                    next.hashHeader().isEmpty() ? outer.hashHeader() : next.hashHeader(),
                    followed);
            parts.add(new Branch(
                    merged, with(branch.replaced, target, next.action().getTargetsList())));
            if (paths.equals(outer.paths()) && conditions.equals(outer.conditions())) {
                return parts;
            }
        }
        parts.add(branch);
        return parts;
    }

    private static Map<TrafficTarget, List<TrafficTarget>> with(
            Map<TrafficTarget, List<TrafficTarget>> replaced, TrafficTarget target, List<TrafficTarget> by) {
        Map<TrafficTarget, List<TrafficTarget>> more = new HashMap<>(replaced);
        more.put(target, by);
        return more;
    }
}
