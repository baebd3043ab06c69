package dev.store.server.mesh.policy;

import dev.store.api.Limits;
import dev.store.api.text.PrintableText;
import dev.store.api.traffic.TrafficShares;
import dev.store.api.v1.Balancing;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRedirect;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficSubset;
import dev.store.api.v1.TrafficTarget;
import dev.store.api.v1.TrafficTargetTls;
import dev.store.server.kernel.settings.parsing.Suggestion;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Validates a parsed traffic policy. It does not look at other services, so a policy can be published before its
 * targets exist.
 */
final class PolicyValidator {
    private static final Pattern SERVICE = Pattern.compile("[A-Za-z0-9._:@-]{1,128}");
    private static final Pattern SUBSET = Pattern.compile("[a-z0-9-]{1,63}");
    /** A host name, or a URI. */
    static final Pattern CERTIFIED = Pattern.compile("(?=.{1,253}$)([a-z][a-z0-9+.-]*://[!-~]+|[A-Za-z0-9._-]+)");

    private static final Pattern PORT = Pattern.compile("[A-Za-z0-9._:@-]{1,128}");
    private static final Set<Integer> REDIRECTS = Set.of(0, 301, 302, 303, 307, 308);
    private static final long HOUR_MS = 3_600_000;

    private final PolicyProblems problems;
    private final TrafficPolicy policy;
    private final Set<String> subsets = new LinkedHashSet<>();
    private final MatchValidator matches;
    private final RulesValidator rules;

    PolicyValidator(TrafficPolicy policy, PolicyProblems problems) {
        this.policy = policy;
        this.problems = problems;
        this.matches = new MatchValidator(problems);
        this.rules = new RulesValidator(problems);
    }

    /** Adds all validation errors of the policy to the collected problems. */
    void run() {
        if (policy.getSerializedSize() > Limits.TRAFFIC_POLICY_BYTES) {
            problems.add(
                    "",
                    policy.getSerializedSize() + " bytes as it is stored in memory (expected: at most "
                            + Limits.TRAFFIC_POLICY_BYTES + ")");
            return;
        }
        requireAtMost("subsets", policy.getSubsetsCount(), Limits.TRAFFIC_SUBSETS);
        for (int i = 0; i < policy.getSubsetsCount(); i++) {
            subset("subsets[" + i + "]", policy.getSubsets(i));
        }
        requireAtMost("routes", policy.getRoutesCount(), Limits.TRAFFIC_ROUTES);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            TrafficRoute route = policy.getRoutes(i);
            String path = "routes[" + i + "]";
            if (!route.getName().isEmpty()) {
                text(path + ".name", route.getName(), 63);
                requireUnique(path + ".name", route.getName(), names);
            }
            route(path, route);
        }
        if (problems.isEmpty()) {
            UnreachableRoutes.find(policy, problems);
        }
        rules.rules("", policy.getRules());
        callers();
        new AuthorizationValidator(problems).run(policy);
    }

    private void subset(String path, TrafficSubset subset) {
        if (!SUBSET.matcher(subset.getName()).matches()) {
            problems.add(
                    path + ".name",
                    PrintableText.of(subset.getName()) + " (expected: 1 to 63 characters of a-z 0-9 -)");
        }
        requireUnique(path + ".name", subset.getName(), subsets);
        if (subset.getVersion().isEmpty() && subset.getTagsCount() == 0 && subset.getMetadataCount() == 0) {
            problems.add(path, "selects no instances (expected: version, tags or metadata)");
        }
    }

    private void route(String path, TrafficRoute route) {
        requireAtMost(path + ".matches", route.getMatchesCount(), Limits.TRAFFIC_MATCHES);
        for (int i = 0; i < route.getMatchesCount(); i++) {
            matches.match(path + ".matches[" + i + "]", route.getMatches(i));
        }
        targets(path + ".targets", route);
        if (route.hasRedirect()) {
            redirect(path, route);
        }
        if (route.hasRewrite()) {
            rewrite(path + ".rewrite", route);
        }
        if (route.hasMirror()) {
            target(
                    path + ".mirror",
                    route.getMirror().getService(),
                    route.getMirror().getSubset());
            between(path + ".mirror.percent", route.getMirror().getPercent(), 0, 100);
        }
        rules.headers(path + ".requestHeaders", route.getRequestHeaders());
        rules.headers(path + ".responseHeaders", route.getResponseHeaders());
        rules.rules(path + ".", route.getRules());
    }

    private void targets(String path, TrafficRoute route) {
        requireAtMost(path, route.getTargetsCount(), Limits.TRAFFIC_TARGETS);
        Set<TrafficTarget> seen = new HashSet<>();
        int sum = 0;
        boolean whole = true;
        for (int i = 0; i < route.getTargetsCount(); i++) {
            TrafficTarget target = route.getTargets(i);
            String place = path + "[" + i + "]";
            target(place, target.getService(), target.getSubset());
            connection(place, target);
            if (!seen.add(target.toBuilder()
                    .setService(service(target.getService()))
                    .clearWeight()
                    .build())) {
                problems.add(place, "duplicates another target (expected: each target at most once)");
            }
            if (!target.hasWeight() && route.getTargetsCount() > 1) {
                problems.add(place + ".weight", "is missing (expected: a weight of 0 to 100 for each target)");
                whole = false;
            } else if (!between(place + ".weight", target.getWeight(), 0, TrafficShares.WHOLE)) {
                whole = false;
            }
            sum += TrafficShares.weight(route, target);
        }
        if (whole && route.getTargetsCount() > 0 && sum != TrafficShares.WHOLE) {
            problems.add(path, "the weights add up to " + sum + " (expected: " + TrafficShares.WHOLE + ")");
        }
    }

    /** Validates how a target is called. */
    private void connection(String path, TrafficTarget target) {
        if (!target.getPort().isEmpty() && !PORT.matcher(target.getPort()).matches()) {
            problems.add(
                    path + ".port",
                    PrintableText.of(target.getPort()) + " (expected: the name of a registered port, such as admin)");
        }
        if (!target.hasTls()) {
            return;
        }
        TrafficTargetTls tls = TargetTls.withDefaults(target.getTls(), service(target.getService()));
        if (!TargetTls.isServerName(tls.getServerName())) {
            problems.add(
                    path + ".tls.serverName",
                    PrintableText.of(tls.getServerName())
                            + " (expected: the host name or IP address in the instances' certificates)");
        }
        if (!TargetTls.isCa(tls.getCa())) {
            problems.add(
                    path + ".tls.ca",
                    PrintableText.of(tls.getCa())
                            + " (expected: system, store, or the absolute path of a .pem or .crt file on the proxies)");
        }
    }

    private String service(String named) {
        return named.isEmpty() ? policy.getService() : named;
    }

    private void target(String path, String service, String subset) {
        if (!service.isEmpty() && !SERVICE.matcher(service).matches()) {
            problems.add(
                    path + ".service",
                    PrintableText.of(service) + " (expected: the name of a service, 1 to 128 characters of A-Z a-z 0-9"
                            + " . _ - : @)");
        }
        if (!subset.isEmpty() && !subsets.contains(subset)) {
            problems.add(
                    path + ".subset",
                    PrintableText.of(subset) + " (expected: "
                            + (subsets.isEmpty()
                                    ? "a name defined under subsets, but the policy defines none"
                                    : "one of " + String.join(", ", subsets) + Suggestion.forName(subset, subsets))
                            + ")");
        }
    }

    private void redirect(String path, TrafficRoute route) {
        TrafficRedirect redirect = route.getRedirect();
        if (route.getTargetsCount() > 0 || route.hasRewrite() || route.hasMirror()) {
            problems.add(
                    path + ".redirect",
                    "cannot be combined with targets, rewrite or mirror (expected: redirect alone)");
        }
        if (redirect.getHost().isEmpty() && redirect.getPath().isEmpty() && !redirect.getHttps()) {
            problems.add(path + ".redirect", "has no destination (expected: host, path or https)");
        }
        matches.host(path + ".redirect.host", redirect.getHost());
        if (!redirect.getPath().isEmpty()) {
            matches.path(path + ".redirect.path", redirect.getPath());
        }
        if (!REDIRECTS.contains(redirect.getStatus())) {
            problems.add(path + ".redirect.status", redirect.getStatus() + " (expected: 301, 302, 303, 307 or 308)");
        }
    }

    private void rewrite(String path, TrafficRoute route) {
        matches.host(path + ".host", route.getRewrite().getHost());
        if (route.getRewrite().getPath().isEmpty()) {
            if (route.getRewrite().getHost().isEmpty()) {
                problems.add(path, "changes nothing (expected: path or host)");
            }
            return;
        }
        matches.path(path + ".path", route.getRewrite().getPath());
        boolean replaces = route.getMatchesCount() > 0
                && route.getMatchesList().stream()
                        .allMatch(match -> !match.getPath().isEmpty()
                                || !match.getPathPrefix().isEmpty()
                                || !match.getPathRegex().isEmpty());
        if (!replaces) {
            problems.add(
                    path + ".path",
                    "nothing to replace (expected: a path, pathPrefix or pathRegex in each match of the route)");
        }
    }

    private void callers() {
        if (!policy.getHashHeader().isEmpty()) {
            matches.headerName("hashHeader", policy.getHashHeader());
            if (policy.getBalancing() != Balancing.BALANCING_CONSISTENT_HASH
                    && policy.getBalancing() != Balancing.BALANCING_UNSPECIFIED) {
                problems.add("hashHeader", "has no effect with this balancing (expected: balancing: consistent-hash)");
            }
        }
        between("breaker.maxConnections", policy.getBreaker().getMaxConnections(), 0, Integer.MAX_VALUE);
        between("breaker.maxRequests", policy.getBreaker().getMaxRequests(), 0, Integer.MAX_VALUE);
        between("breaker.maxPending", policy.getBreaker().getMaxPending(), 0, Integer.MAX_VALUE);
        between("breaker.maxRetries", policy.getBreaker().getMaxRetries(), 0, Integer.MAX_VALUE);
        between("ejection.afterFailures", policy.getEjection().getAfterFailures(), 0, 1_000);
        rules.time("ejection.time", policy.getEjection().getTimeMs(), HOUR_MS);
        between("ejection.maxPercent", policy.getEjection().getMaxPercent(), 0, 100);
        requireAtMost("failoverZones", policy.getFailoverZonesCount(), Limits.TRAFFIC_TARGETS);
        Set<String> zones = new HashSet<>();
        for (int i = 0; i < policy.getFailoverZonesCount(); i++) {
            String path = "failoverZones[" + i + "]";
            text(path, policy.getFailoverZones(i), Limits.DISCOVERY_NAME_CHARACTERS);
            requireUnique(path, policy.getFailoverZones(i), zones);
        }
        rules.time("slowStart", policy.getSlowStartMs(), HOUR_MS);
        rules.time("connectionIdleTimeout", policy.getConnectionIdleTimeoutMs(), 24 * HOUR_MS);
        if (policy.hasTls()) {
            encryption();
        }
    }

    private void encryption() {
        if (policy.getTls().getMode() == Encryption.ENCRYPTION_UNSPECIFIED) {
            problems.add("tls.mode", "is missing (expected: permissive or mutual)");
        }
        requireAtMost("tls.names", policy.getTls().getNamesCount(), Limits.TRAFFIC_TARGETS);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < policy.getTls().getNamesCount(); i++) {
            String path = "tls.names[" + i + "]";
            String name = policy.getTls().getNames(i);
            if (!CERTIFIED.matcher(name).matches()) {
                problems.add(
                        path,
                        PrintableText.of(name)
                                + " (expected: a name in a certificate, such as payments.example.com or"
                                + " spiffe://example.com/payments)");
            }
            requireUnique(path, name, names);
        }
    }

    private void requireUnique(String path, String name, Set<String> seen) {
        if (!seen.add(name)) {
            problems.add(path, PrintableText.of(name) + " appears twice (expected: once)");
        }
    }

    private void text(String path, String text, int longest) {
        if (text.isEmpty() || text.length() > longest) {
            problems.add(path, PrintableText.of(text) + " (expected: 1 to " + longest + " characters)");
        }
    }

    private void requireAtMost(String path, int actual, int requireAtMost) {
        between(path, actual, 0, requireAtMost);
    }

    private boolean between(String path, long actual, long least, long requireAtMost) {
        return rules.between(path, actual, least, requireAtMost);
    }
}
