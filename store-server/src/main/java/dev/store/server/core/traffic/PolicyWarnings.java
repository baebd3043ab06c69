package dev.store.server.core.traffic;

import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Warnings about a valid policy that may not do what its author expects. {@code apply} and {@code explain} print them. */
public final class PolicyWarnings {
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9._~-]*");
    private static final Pattern CHANGED_BY_PROXY = Pattern.compile(
            "x-request-id|x-envoy-.*|connection|keep-alive|proxy-connection|te|transfer-encoding|upgrade");

    private PolicyWarnings() {}

    /** The warnings about the matches of a policy. */
    public static List<String> of(TrafficPolicy policy) {
        List<String> notes = new ArrayList<>();
        for (String position : unusableMatches(policy)) {
            notes.add(position
                    + " is left out for proxies and gRPC clients, which would reject it; publish a corrected policy");
        }
        PublicationCheck.forEachMatch(policy, (position, match) -> {
            if (match.getPathRegex().chars().anyMatch(c -> c <= ' ' || c > '~')) {
                notes.add(position
                        + ".pathRegex is applied to the percent-encoded path; write %20 for a space, for example");
            }
            if (match.getQueryList().stream()
                    .anyMatch(query -> !PLAIN_NAME.matcher(query.getName()).matches())) {
                notes.add(position
                        + ".query: parameter names are compared as the client sends them, without percent-decoding");
            }
            match.getHeadersList().stream()
                    .map(header -> header.getName().toLowerCase(Locale.ROOT))
                    .filter(CHANGED_BY_PROXY.asMatchPredicate())
                    .forEach(name -> notes.add(
                            position + ".headers: proxies may set or remove " + name + " before they match routes"));
        });
        if (policy.getRoutesList().stream()
                .flatMap(route -> route.getTargetsList().stream())
                .anyMatch(target -> !target.getPort().isEmpty() || target.hasTls())) {
            notes.add("port and tls of a target: not applied by the Java client");
        }
        return notes;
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
