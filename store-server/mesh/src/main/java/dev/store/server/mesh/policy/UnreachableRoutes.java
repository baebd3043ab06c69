package dev.store.server.mesh.policy;

import com.google.re2j.Pattern;
import dev.store.api.text.RegexText;
import dev.store.api.traffic.RouteMatching;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficValueMatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Finds routes that are unreachable because an earlier route matches all their calls. */
final class UnreachableRoutes {
    /** @param literal a prefix of every path that the expression matches */
    private record Earlier(
            int route, TrafficMatch match, @Nullable Pattern regex, String literal) {}

    private final List<Earlier> earlier = new ArrayList<>();

    private UnreachableRoutes() {}

    static void find(TrafficPolicy policy, PolicyProblems problems) {
        UnreachableRoutes routes = new UnreachableRoutes();
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            List<TrafficMatch> matches = MatchValidator.of(policy.getRoutes(i));
            int by = -1;
            for (TrafficMatch match : matches) {
                by = routes.coveredBy(match);
                if (by < 0) {
                    break;
                }
            }
            if (by >= 0) {
                problems.add(
                        "routes[" + i + "]",
                        "is unreachable, because the earlier route " + RouteMatching.label(policy.getRoutes(by), by)
                                + " matches all its calls (expected: the narrower route first)");
                return;
            }
            for (TrafficMatch match : matches) {
                String regex = match.getPathRegex();
                String literal = new PathCondition(PathCondition.Kind.REGEX, regex).literal();
                routes.earlier.add(
                        new Earlier(i, match, regex.isEmpty() ? null : RegexText.compileStored(regex), literal));
            }
        }
    }

    /** The index of an earlier route that matches every call of this match; -1 if there is none. */
    private int coveredBy(TrafficMatch match) {
        for (Earlier one : earlier) {
            if (covers(one, match)) {
                return one.route;
            }
        }
        return -1;
    }

    /** Whether one match accepts every call of another. A regular expression is compared only with the same expression. */
    static boolean covers(TrafficMatch wide, TrafficMatch narrow) {
        return (wide.getPathRegex().isEmpty() || wide.getPathRegex().equals(narrow.getPathRegex()))
                && covers(new Earlier(0, wide, null, ""), narrow);
    }

    private static boolean covers(Earlier wide, TrafficMatch narrow) {
        return coversPath(wide, narrow)
                && coversMethods(wide.match, narrow)
                && coversHosts(wide.match, narrow)
                && coversValues(wide.match.getHeadersList(), narrow.getHeadersList(), true)
                && coversValues(wide.match.getQueryList(), narrow.getQueryList(), false);
    }

    private static boolean coversPath(Earlier wide, TrafficMatch narrow) {
        String path = narrow.getPath();
        if (!wide.match.getPath().isEmpty()) {
            return wide.match.getPath().equals(path);
        }
        if (!wide.match.getPathPrefix().isEmpty()) {
            return path.startsWith(wide.match.getPathPrefix())
                    || narrow.getPathPrefix().startsWith(wide.match.getPathPrefix());
        }
        return wide.regex == null
                || wide.match.getPathRegex().equals(narrow.getPathRegex())
                || (!path.isEmpty() && path.startsWith(wide.literal) && RegexText.matches(wide.regex, path));
    }

    private static boolean coversMethods(TrafficMatch wide, TrafficMatch narrow) {
        return wide.getMethodsCount() == 0
                || (narrow.getMethodsCount() > 0 && wide.getMethodsList().containsAll(narrow.getMethodsList()));
    }

    private static boolean coversHosts(TrafficMatch wide, TrafficMatch narrow) {
        return wide.getHostsCount() == 0
                || (narrow.getHostsCount() > 0
                        && narrow.getHostsList().stream()
                                .allMatch(host ->
                                        wide.getHostsList().stream().anyMatch(other -> coversHost(other, host))));
    }

    private static boolean coversHost(String wide, String narrow) {
        String other = wide.toLowerCase(Locale.ROOT);
        String host = narrow.toLowerCase(Locale.ROOT);
        return other.equals("*") || other.equals(host) || (other.startsWith("*.") && host.endsWith(other.substring(1)));
    }

    private static boolean coversValues(List<TrafficValueMatch> wide, List<TrafficValueMatch> narrow, boolean headers) {
        return wide.stream()
                .allMatch(one -> narrow.stream().anyMatch(other -> {
                    boolean sameName = headers
                            ? one.getName().equalsIgnoreCase(other.getName())
                            : one.getName().equals(other.getName());
                    return sameName
                            && one.toBuilder().setName(other.getName()).build().equals(other);
                }));
    }
}
