package dev.store.server.mesh.policy;

import dev.store.api.traffic.RequestPaths;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Warnings about a valid policy that may not do what its author expects. {@code apply} and {@code explain} print them. */
public final class PolicyWarnings {
    private static final Pattern REMOVED_SEGMENT = Pattern.compile("//|\\\\|/(\\.|%2[eE]){1,2}(/|$)");
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9._~-]*");
    private static final Pattern CHANGED_BY_PROXY = Pattern.compile(
            "x-request-id|x-envoy-.*|connection|keep-alive|proxy-connection|te|transfer-encoding|upgrade");

    private PolicyWarnings() {}

    /** The warnings about a policy. */
    public static List<String> of(TrafficPolicy policy) {
        List<String> notes = new ArrayList<>();
        for (String position : unusableMatches(policy)) {
            notes.add(position
                    + " is left out for proxies and gRPC clients, which would reject it; publish a corrected policy");
        }
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            ofRoute("routes[" + i + "]", policy.getRoutes(i), /* keepDoubleSlashes= */ false, notes::add);
        }
        if (policy.getSlowStartMs() > 0
                && (policy.getBalancing() == Balancing.BALANCING_RANDOM
                        || policy.getBalancing() == Balancing.BALANCING_CONSISTENT_HASH)) {
            notes.add("slowStart: not applied by proxies with the balancing random or consistent-hash");
        }
        if (policy.getRoutesList().stream()
                .flatMap(route -> route.getTargetsList().stream())
                .anyMatch(target -> !target.getPort().isEmpty() || target.hasTls())) {
            notes.add("port and tls of a target: not applied by the Java client");
        }
        return notes;
    }

    /** Reports the warnings about one route of a policy or a gateway. */
    public static void ofRoute(String position, TrafficRoute route, boolean keepDoubleSlashes, Consumer<String> notes) {
        for (int i = 0; i < route.getMatchesCount(); i++) {
            ofMatch(position + ".matches[" + i + "]", route.getMatches(i), keepDoubleSlashes, notes);
        }
        if (route.getRules().getRetry().getBudgetPercent() > 0) {
            notes.accept(
                    position + ".retry.budgetPercent: proxies apply only the budget at the top of the target's policy");
        }
    }

    private static void ofMatch(
            String position, TrafficMatch match, boolean keepDoubleSlashes, Consumer<String> notes) {
        boolean prefix = match.getPath().isEmpty();
        String path = prefix ? match.getPathPrefix() : match.getPath();
        if (REMOVED_SEGMENT.matcher(prefix ? path + "x" : path).find()) {
            notes.accept(position + ": " + path + " is matched as "
                    + RequestPaths.spellings(path, prefix).get(0) + ", because paths are normalized");
        }
        if (!keepDoubleSlashes && match.getPathRegex().contains("//")) {
            notes.accept(position + ".pathRegex has a double slash, but slashes are merged before routes are matched");
        }
        if (match.getPathRegex().chars().anyMatch(c -> c <= ' ' || c > '~')) {
            notes.accept(
                    position + ".pathRegex is applied to the percent-encoded path; write %20 for a space, for example");
        }
        if (match.getQueryList().stream()
                .anyMatch(query -> !PLAIN_NAME.matcher(query.getName()).matches())) {
            notes.accept(position
                    + ".query: parameter names are compared as the client sends them, without percent-decoding");
        }
        match.getHeadersList().stream()
                .map(header -> header.getName().toLowerCase(Locale.ROOT))
                .filter(CHANGED_BY_PROXY.asMatchPredicate())
                .forEach(name -> notes.accept(
                        position + ".headers: proxies may set or remove " + name + " before they match routes"));
    }

    /** The positions of the matches that xDS clients would reject. Only a policy that an older version stored has any. */
    public static List<String> unusableMatches(TrafficPolicy policy) {
        List<String> positions = new ArrayList<>();
        PublicationCheck.forEachMatch(policy, (position, match) -> {
            if (!isUsable(match)) {
                positions.add(position);
            }
        });
        return positions;
    }

    /** Whether xDS clients accept a match. */
    public static boolean isUsable(TrafficMatch match) {
        return ProxyRegex.accepts(match) && match.getQueryList().stream().allMatch(PublicationCheck::isQueryName);
    }
}
