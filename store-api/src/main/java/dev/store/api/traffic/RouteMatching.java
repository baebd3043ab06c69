package dev.store.api.traffic;

import com.google.re2j.PatternSyntaxException;
import dev.store.api.Internal;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the first route of a traffic policy that matches a call. Created once per policy version; thread-safe. */
@Internal
public final class RouteMatching {
    private record Compiled(TrafficRoute route, String label, List<CallCondition> conditions) {}

    private final List<Compiled> routes = new ArrayList<>();
    private final String service;

    /**
     * Compiles the routes of a policy.
     *
     * @throws PatternSyntaxException if a regular expression is invalid; members do not publish such a policy
     */
    public RouteMatching(TrafficPolicy policy) {
        service = policy.getService();
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            TrafficRoute route = policy.getRoutes(i);
            List<CallCondition> conditions =
                    route.getMatchesList().stream().map(CallCondition::of).toList();
            routes.add(new Compiled(route, label(route, i), conditions));
        }
    }

    /** The first matching route; empty if none matches, in which case the call goes to all instances. */
    public Optional<TrafficRoute> route(TrafficCall call) {
        NormalizedCall normalized = new NormalizedCall(call, service);
        for (Compiled compiled : routes) {
            if (matches(compiled, normalized)) {
                return Optional.of(compiled.route);
            }
        }
        return Optional.empty();
    }

    /** The routes up to the first matching one, each with the reason why it does or does not match. */
    public List<TrafficStep> steps(TrafficCall call) {
        NormalizedCall normalized = new NormalizedCall(call, service);
        List<TrafficStep> steps = new ArrayList<>();
        for (Compiled compiled : routes) {
            boolean matched = matches(compiled, normalized);
            steps.add(TrafficStep.newBuilder()
                    .setRoute(compiled.label)
                    .setMatched(matched)
                    .setReason(reason(compiled, normalized))
                    .build());
            if (matched) {
                break;
            }
        }
        return steps;
    }

    /** The display name of a route: its name, or its position in the policy. */
    public static String label(TrafficRoute route, int index) {
        return route.getName().isEmpty() ? "routes[" + index + "]" : route.getName();
    }

    private static boolean matches(Compiled compiled, NormalizedCall call) {
        if (compiled.conditions.isEmpty()) {
            return true;
        }
        for (CallCondition condition : compiled.conditions) {
            if (condition.matches(call)) {
                return true;
            }
        }
        return false;
    }

    private static String reason(Compiled compiled, NormalizedCall call) {
        if (compiled.conditions.isEmpty()) {
            return "matches every call";
        }
        List<String> reasons = new ArrayList<>();
        for (CallCondition condition : compiled.conditions) {
            if (condition.matches(call)) {
                return condition.reason(call);
            }
            reasons.add(condition.reason(call));
        }
        return String.join("; or ", reasons);
    }
}
