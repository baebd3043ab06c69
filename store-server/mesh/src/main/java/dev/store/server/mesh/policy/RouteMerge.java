package dev.store.server.mesh.policy;

import dev.store.api.discovery.DescribedCall;
import dev.store.api.traffic.RouteMatching;
import dev.store.api.traffic.RouteRules;
import dev.store.api.v1.TrafficHeaders;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficValueMatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges a route (the outer route) with a route of a service that it leads to (the inner route). The inner route sees the request
 * as the outer route forwards it, so its conditions are translated back through the outer route's rewrite and header changes.
 */
final class RouteMerge {
    private RouteMerge() {}

    /** Whether the inner route's conditions can be expressed as conditions on the original request. */
    static boolean isPossible(FlatRoute outer, FlatRoute inner) {
        return inner.paths().stream().allMatch(outer.change()::canTranslate);
    }

    /** The paths for which both routes match; empty if there are none. */
    static List<PathCondition> paths(FlatRoute outer, FlatRoute inner) {
        List<PathCondition> translated = new ArrayList<>();
        for (PathCondition path : inner.paths()) {
            PathCondition before = outer.change().before(path);
            if (before == null) {
                return List.of();
            }
            translated.add(before);
        }
        return PathCondition.and(outer.paths(), translated);
    }

    /** The other conditions under which both routes match; null if they never do. */
    static @Nullable TrafficMatch conditions(FlatRoute outer, FlatRoute inner) {
        TrafficMatch first = outer.conditions();
        TrafficMatch second = inner.conditions();
        TrafficMatch.Builder both = first.toBuilder();
        if (second.getMethodsCount() > 0) {
            both.clearMethods();
            second.getMethodsList().stream()
                    .filter(method -> first.getMethodsCount() == 0
                            || first.getMethodsList().contains(method))
                    .forEach(both::addMethods);
            if (both.getMethodsCount() == 0) {
                return null;
            }
        }
        second.getQueryList().stream()
                .filter(query -> !first.getQueryList().contains(query))
                .forEach(both::addQuery);
        return addHosts(both, outer.action(), second) && addHeaders(both, outer.action(), second) ? both.build() : null;
    }

    private static boolean addHosts(TrafficMatch.Builder both, TrafficRoute outer, TrafficMatch inner) {
        List<String> wanted = HostPatterns.of(inner);
        if (wanted.isEmpty()) {
            return true;
        }
        if (!outer.getRewrite().getHost().isEmpty()) {
            String host = HostPatterns.host(outer.getRewrite().getHost());
            return wanted.stream().anyMatch(pattern -> HostPatterns.covers(pattern, host));
        }
        List<String> own = both.getHostsCount() == 0 ? List.of(HostPatterns.ANY) : HostPatterns.of(both.build());
        Set<String> common = new TreeSet<>();
        own.stream().filter(host -> isCovered(host, wanted)).forEach(common::add);
        wanted.stream().filter(host -> isCovered(host, own)).forEach(common::add);
        both.clearHosts().addAllHosts(common);
        return !common.isEmpty();
    }

    private static boolean isCovered(String host, List<String> patterns) {
        return patterns.stream().anyMatch(pattern -> HostPatterns.covers(pattern, host));
    }

    /** A condition on a header that the outer route sets or removes has a fixed result. */
    private static boolean addHeaders(TrafficMatch.Builder both, TrafficRoute outer, TrafficMatch inner) {
        TrafficHeaders changes = outer.getRequestHeaders();
        for (TrafficValueMatch header : inner.getHeadersList()) {
            String name = header.getName();
            String set = name.equalsIgnoreCase("host")
                            && !outer.getRewrite().getHost().isEmpty()
                    ? outer.getRewrite().getHost()
                    : value(changes.getSetMap(), name);
            if (set != null || changes.getRemoveList().stream().anyMatch(name::equalsIgnoreCase)) {
                if (!holds(header, set)) {
                    return false;
                }
            } else if (!both.getHeadersList().contains(header)) {
                both.addHeaders(header);
            }
        }
        return true;
    }

    private static @Nullable String value(Map<String, String> headers, String name) {
        return headers.entrySet().stream()
                .filter(header -> header.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    private static boolean holds(TrafficValueMatch header, @Nullable String value) {
        TrafficPolicy.Builder policy = TrafficPolicy.newBuilder();
        policy.addRoutesBuilder().addMatchesBuilder().addHeaders(header);
        DescribedCall call = DescribedCall.of("GET", "/");
        return new RouteMatching(policy.build())
                .route(value == null ? call : call.header(header.getName(), value))
                .isPresent();
    }

    /** Replaces each of some targets with the targets of a route, which divide its share. Equal targets are added up. */
    static List<TrafficTarget> targets(List<TrafficTarget> outer, Map<TrafficTarget, List<TrafficTarget>> replaced) {
        Map<TrafficTarget, Integer> weights = new LinkedHashMap<>();
        for (TrafficTarget target : outer) {
            List<TrafficTarget> whole =
                    List.of(target.toBuilder().setWeight(FlatRoute.TOTAL_WEIGHT).build());
            for (TrafficTarget part : replaced.getOrDefault(target, whole)) {
                double share = (double) target.getWeight() * part.getWeight() / FlatRoute.TOTAL_WEIGHT;
                weights.merge(calledAs(target, part).clearWeight().build(), (int) Math.ceil(share), Integer::sum);
            }
        }
        return weights.entrySet().stream()
                .map(target ->
                        target.getKey().toBuilder().setWeight(target.getValue()).build())
                .toList();
    }

    /** The port and the TLS of an outer target apply to all instances of its service that the inner route selects. */
    private static TrafficTarget.Builder calledAs(TrafficTarget outer, TrafficTarget inner) {
        TrafficTarget.Builder both = inner.toBuilder();
        if (inner.getService().equals(outer.getService())) {
            both.setPort(outer.getPort().isEmpty() ? inner.getPort() : outer.getPort());
            if (outer.hasTls()) {
                both.setTls(outer.getTls());
            }
        }
        return both;
    }

    /** The action of a route that sends all its calls to the inner route. The outer route's rules and mirror take precedence. */
    static TrafficRoute.Builder action(TrafficRoute outer, TrafficRoute inner) {
        TrafficPolicy defaults =
                TrafficPolicy.newBuilder().setRules(inner.getRules()).build();
        TrafficRoute.Builder both = outer.toBuilder()
                .setRules(RouteRules.of(defaults, outer))
                .setRequestHeaders(inOrder(outer.getRequestHeaders(), inner.getRequestHeaders()))
                .setResponseHeaders(inOrder(inner.getResponseHeaders(), outer.getResponseHeaders()));
        if (inner.hasRedirect()) {
            return both.setRedirect(inner.getRedirect()).clearRewrite().clearMirror();
        }
        if (!inner.getRewrite().getHost().isEmpty()) {
            both.setRewrite(inner.getRewrite());
        }
        return inner.hasMirror() && !outer.hasMirror() ? both.setMirror(inner.getMirror()) : both;
    }

    /** Header changes with the effect of applying one set of changes after another. */
    private static TrafficHeaders inOrder(TrafficHeaders first, TrafficHeaders second) {
        Predicate<String> survives = name -> value(second.getSetMap(), name) == null
                && second.getRemoveList().stream().noneMatch(name::equalsIgnoreCase);
        TrafficHeaders.Builder both = second.toBuilder().addAllRemove(first.getRemoveList());
        first.getSetMap().forEach((name, value) -> {
            if (survives.test(name)) {
                both.putSet(name, value);
            }
        });
        first.getAddMap().forEach((name, value) -> {
            if (survives.test(name)) {
                both.putAdd(name, second.containsAdd(name) ? value + "," + second.getAddOrThrow(name) : value);
            }
        });
        return both.build();
    }
}
