package dev.store.server.mesh.policy;

import dev.store.api.Limits;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficValueMatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Additional validation of a traffic policy that runs only at publication. Stored policies are loaded without these
 * checks, because older versions of Store did not make them, and the policies that those versions accepted must keep
 * working.
 */
final class PublicationCheck {
    private static final int QUERY_NAME_BYTES = 1_024;

    private PublicationCheck() {}

    static void run(TrafficPolicy policy, PolicyProblems problems) {
        forEachMatch(policy, (position, match) -> {
            regex(position + ".pathRegex", match.getPathRegex(), problems);
            for (int i = 0; i < match.getHeadersCount(); i++) {
                regex(
                        position + ".headers[" + i + "].regex",
                        match.getHeaders(i).getRegex(),
                        problems);
            }
            for (int i = 0; i < match.getQueryCount(); i++) {
                String parameter = position + ".query[" + i + "]";
                regex(parameter + ".regex", match.getQuery(i).getRegex(), problems);
                if (!isQueryName(match.getQuery(i))) {
                    problems.add(parameter + ".name", "is too long (expected: at most " + QUERY_NAME_BYTES + " bytes)");
                }
            }
        });
        size(policy, problems);
        destinations(policy, problems);
    }

    static boolean isQueryName(TrafficValueMatch parameter) {
        return parameter.getNameBytes().size() <= QUERY_NAME_BYTES;
    }

    static void forEachMatch(TrafficPolicy policy, BiConsumer<String, TrafficMatch> action) {
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            for (int j = 0; j < policy.getRoutes(i).getMatchesCount(); j++) {
                action.accept(
                        "routes[" + i + "].matches[" + j + "]",
                        policy.getRoutes(i).getMatches(j));
            }
        }
    }

    private static void regex(String position, String regex, PolicyProblems problems) {
        String problem = ProxyRegex.problem(regex);
        if (problem != null) {
            problems.add(position, PrintableText.of(regex) + ": " + problem + " (expected: smaller repetition counts)");
        }
    }

    /** A proxy needs a copy of the matching routes for each host and path that the policy claims. */
    private static void size(TrafficPolicy policy, PolicyProblems problems) {
        List<FlatRoute> routes = FlatRoute.of(policy);
        List<List<FlatRoute>> copies = new ArrayList<>(List.of(routes));
        long bytes = routes.stream().mapToLong(ResolvedPolicy::bytes).sum();
        Iterator<HostClaim> claims =
                HostClaim.of(policy.getService(), policy).keySet().iterator();
        while (claims.hasNext() && bytes <= Limits.TRAFFIC_PROXY_BYTES) {
            HostClaim claim = claims.next();
            List<FlatRoute> copy = HostTable.routes(routes, claim.host(), claim.path());
            copies.add(copy);
            bytes += copy.stream().mapToLong(ResolvedPolicy::bytes).sum();
        }
        long instructions = copies.stream()
                .flatMap(List::stream)
                .mapToLong(route -> ProxyRegex.instructions(route.match()))
                .sum();
        if (bytes > Limits.TRAFFIC_PROXY_BYTES) {
            problems.add(
                    "routes",
                    "take more than " + Limits.TRAFFIC_PROXY_BYTES
                            + " bytes when they are repeated for each host and match (expected: fewer hosts or routes)");
        } else if (instructions > Limits.TRAFFIC_REGEX_INSTRUCTIONS) {
            problems.add(
                    "routes",
                    "their regular expressions compile to about " + instructions + " instructions (expected: at most "
                            + Limits.TRAFFIC_REGEX_INSTRUCTIONS + ")");
        }
    }

    private static void destinations(TrafficPolicy policy, PolicyProblems problems) {
        Set<TrafficTarget> destinations = new HashSet<>();
        for (TrafficRoute route : policy.getRoutesList()) {
            route.getTargetsList()
                    .forEach(target ->
                            destinations.add(target.toBuilder().clearWeight().build()));
            if (route.hasMirror()) {
                destinations.add(TrafficTarget.newBuilder()
                        .setService(route.getMirror().getService())
                        .setSubset(route.getMirror().getSubset())
                        .build());
            }
        }
        if (destinations.size() > Limits.TRAFFIC_DESTINATIONS) {
            problems.add(
                    "routes",
                    destinations.size() + " distinct targets (expected: at most " + Limits.TRAFFIC_DESTINATIONS + ")");
        }
    }
}
