package dev.store.server.mesh.policy;

import com.google.re2j.PatternSyntaxException;
import dev.store.api.Limits;
import dev.store.api.internal.WorkBudget;
import dev.store.api.text.PrintableText;
import dev.store.api.text.RegexText;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficValueMatch;
import java.util.List;
import java.util.regex.Pattern;

/** Validates the match conditions of routes. */
final class MatchValidator {
    /** Names of headers: tokens of RFC 9110, section 5.6.2. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]{1,128}");

    private static final Pattern METHOD = Pattern.compile("[A-Z]{1,32}");
    private static final Pattern HOST = Pattern.compile("\\*|(\\*\\.)?[A-Za-z0-9_-]+(?:\\.[A-Za-z0-9_-]++)*+");

    private static final Pattern AUTHORITY =
            Pattern.compile("([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}])(:[0-9]{1,5})?");

    private final PolicyProblems problems;
    private int conditions;

    MatchValidator(PolicyProblems problems) {
        this.problems = problems;
    }

    void match(String path, TrafficMatch match) {
        int before = conditions;
        int paths = 0;
        if (!match.getPath().isEmpty()) {
            paths++;
            path(path + ".path", match.getPath());
        }
        if (!match.getPathPrefix().isEmpty()) {
            paths++;
            path(path + ".pathPrefix", match.getPathPrefix());
        }
        if (!match.getPathRegex().isEmpty()) {
            paths++;
            regex(path + ".pathRegex", match.getPathRegex());
        }
        if (paths > 1) {
            problems.add(path, "has " + paths + " path conditions (expected: only one of path, pathPrefix, pathRegex)");
        }
        for (int i = 0; i < match.getMethodsCount(); i++) {
            text(path + ".methods[" + i + "]", match.getMethods(i), METHOD, "a method such as GET");
        }
        for (int i = 0; i < match.getHostsCount(); i++) {
            text(
                    path + ".hosts[" + i + "]",
                    match.getHosts(i),
                    HOST,
                    "a name without port, such as api.example.com or *.example.com");
        }
        for (int i = 0; i < match.getHeadersCount(); i++) {
            String place = path + ".headers[" + i + "]";
            headerName(place + ".name", match.getHeaders(i).getName());
            value(place, match.getHeaders(i));
        }
        for (int i = 0; i < match.getQueryCount(); i++) {
            String place = path + ".query[" + i + "]";
            if (match.getQuery(i).getName().isEmpty()) {
                problems.add(place + ".name", "is missing (expected: the name of a parameter)");
            }
            if (match.getQuery(i).getInvert()) {
                problems.add(place + ".invert", "true (expected: only for headers)");
            }
            value(place, match.getQuery(i));
        }
        conditions +=
                1 + match.getMethodsCount() + match.getHostsCount() + match.getHeadersCount() + match.getQueryCount();
        if (conditions > Limits.TRAFFIC_CONDITIONS && before <= Limits.TRAFFIC_CONDITIONS) {
            problems.add(
                    path,
                    "too many conditions in the policy (expected: at most " + Limits.TRAFFIC_CONDITIONS
                            + " conditions)");
        }
    }

    private void value(String path, TrafficValueMatch match) {
        int tests = (match.hasExact() ? 1 : 0)
                + (match.getPrefix().isEmpty() ? 0 : 1)
                + (match.getSuffix().isEmpty() ? 0 : 1)
                + (match.getRegex().isEmpty() ? 0 : 1)
                + (match.hasPresent() ? 1 : 0);
        if (tests > 1) {
            problems.add(path, tests + " comparisons (expected: only one of exact, prefix, suffix, regex, present)");
        }
        if (!match.getRegex().isEmpty()) {
            regex(path + ".regex", match.getRegex());
        }
    }

    void headerName(String path, String name) {
        text(path, name, TOKEN, "the name of a header");
    }

    void path(String path, String value) {
        if (!value.startsWith("/") || value.indexOf('?') >= 0 || value.indexOf('#') >= 0) {
            problems.add(path, PrintableText.of(value) + " (expected: a path that starts with / and has no query)");
        } else if (value.indexOf(' ') >= 0) {
            problems.add(path, PrintableText.of(value) + " (expected: %20 for a space)");
        }
    }

    /** Validates the host of a rewrite or redirect. Empty keeps the original host. */
    void host(String path, String value) {
        if (!value.isEmpty()) {
            text(path, value, AUTHORITY, "a host such as api.example.com or api:8080");
        }
    }

    private void text(String path, String value, Pattern pattern, String expected) {
        if (!pattern.matcher(value).matches()) {
            problems.add(path, PrintableText.of(value) + " (expected: " + expected + ")");
        }
    }

    private void regex(String path, String regex) {
        try {
            var _ = WorkBudget.isActive() ? RegexText.compile(regex) : RegexText.compileStored(regex);
        } catch (PatternSyntaxException e) {
            problems.add(
                    path,
                    PrintableText.of(regex) + ": " + e.getDescription() + " (expected: an RE2 regular expression)");
        }
    }

    /** The matches of a route. A route without matches gets one that matches every call. */
    static List<TrafficMatch> of(TrafficRoute route) {
        return route.getMatchesCount() == 0 ? List.of(TrafficMatch.getDefaultInstance()) : route.getMatchesList();
    }
}
