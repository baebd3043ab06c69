package dev.store.server.mesh.policy;

import dev.store.api.v1.TrafficMatch;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Host patterns in lower case: an exact name, {@code *.example.com}, or {@code *} for any host. */
public final class HostPatterns {
    /** The pattern for any host. */
    public static final String ANY = "*";

    /** The order in which a proxy tries patterns: exact names, and then the longest wildcard. */
    public static final Comparator<String> NARROWEST_FIRST = Comparator.comparing((String host) -> host.startsWith(ANY))
            .thenComparing(String::length, Comparator.reverseOrder())
            .thenComparing(Comparator.naturalOrder());

    private HostPatterns() {}

    /** Whether a pattern matches a host, or all hosts that another pattern matches. */
    public static boolean covers(String pattern, String host) {
        return pattern.equals(ANY)
                || pattern.equals(host)
                || (pattern.startsWith("*.")
                        && host.length() >= pattern.length()
                        && host.endsWith(pattern.substring(1)));
    }

    /** The patterns of a match; empty if it matches any host. */
    public static List<String> of(TrafficMatch match) {
        return match.getHostsList().stream()
                .map(host -> host.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
    }

    /** All patterns that cover a host or a pattern, from the most specific to {@link #ANY}. */
    static List<String> covering(String host) {
        Set<String> patterns = new LinkedHashSet<>(List.of(host));
        for (int dot = host.indexOf('.', 1); dot >= 0; dot = host.indexOf('.', dot + 1)) {
            patterns.add(ANY + host.substring(dot));
        }
        patterns.add(ANY);
        return List.copyOf(patterns);
    }

    /** The host of an authority as Envoy looks it up: in lower case, without a port and without a trailing dot. */
    public static String host(String authority) {
        int colon = authority.lastIndexOf(':');
        String host = colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
    }
}
