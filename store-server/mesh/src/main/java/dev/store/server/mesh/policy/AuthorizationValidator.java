package dev.store.server.mesh.policy;

import dev.store.api.Limits;
import dev.store.api.text.PrintableText;
import dev.store.api.v1.TrafficCallerRule;
import dev.store.api.v1.TrafficMatch;
import dev.store.api.v1.TrafficPolicy;
import java.util.List;
import java.util.regex.Pattern;

/** Validates the authorization rules, the health paths and the consent of a policy. */
final class AuthorizationValidator {
    private static final Pattern ROUTE_SOURCE =
            Pattern.compile("\\*|((NAME/)?store\\.(traffic|gateway)/)?NAME".replace("NAME", "[^/*,\\s\\p{Cc}]{1,255}"));

    private final PolicyProblems problems;
    private final MatchValidator matches;
    private final RulesValidator limits;

    AuthorizationValidator(PolicyProblems problems) {
        this.problems = problems;
        this.matches = new MatchValidator(problems);
        this.limits = new RulesValidator(problems);
    }

    void run(TrafficPolicy policy) {
        limits.between("healthPaths", policy.getHealthPathsCount(), 0, Limits.TRAFFIC_TARGETS);
        for (int i = 0; i < policy.getHealthPathsCount(); i++) {
            path("healthPaths[" + i + "]", policy.getHealthPaths(i), false);
        }
        consent(policy.getConsent().getFromList());
        if (!policy.hasAuthorization()) {
            return;
        }
        if (!policy.hasTls()) {
            problems.add(
                    "authorization",
                    "callers have no identity without TLS (expected: tls.mode mutual, or permissive during a migration)");
        }
        List<TrafficCallerRule> rules = policy.getAuthorization().getAllowList();
        limits.between("authorization.allow", rules.size(), 0, Limits.TRAFFIC_CALLER_RULES);
        for (int i = 0; i < rules.size(); i++) {
            rule("authorization.allow[" + i + "]", rules.get(i));
        }
    }

    private void consent(List<String> sources) {
        limits.between("consent.from", sources.size(), 0, Limits.TRAFFIC_CALLER_RULES);
        for (int i = 0; i < sources.size(); i++) {
            if (!ROUTE_SOURCE.matcher(sources.get(i)).matches()) {
                problems.add(
                        "consent.from[" + i + "]",
                        PrintableText.of(sources.get(i))
                                + " (expected: SERVICE, [NAMESPACE/]store.gateway/NAME,"
                                + " [NAMESPACE/]store.traffic/SERVICE, or \"*\" for all in this namespace)");
            }
        }
    }

    private void rule(String position, TrafficCallerRule rule) {
        if (rule.getFromCount() == 0) {
            problems.add(position + ".from", "is missing (expected: the callers' names, or \"*\" for any certificate)");
        }
        for (int i = 0; i < rule.getFromCount(); i++) {
            if (!isIdentity(rule.getFrom(i))) {
                problems.add(
                        position + ".from[" + i + "]",
                        PrintableText.of(rule.getFrom(i))
                                + " (expected: a name in a certificate, such as shop, spiffe://example.com/shop or"
                                + " spiffe://example.com/*; or \"*\" for any)");
            }
        }
        matches.match(
                position,
                TrafficMatch.newBuilder().addAllMethods(rule.getMethodsList()).build());
        for (int i = 0; i < rule.getPathsCount(); i++) {
            path(position + ".paths[" + i + "]", rule.getPaths(i), true);
        }
    }

    private static boolean isIdentity(String name) {
        int star = name.indexOf('*');
        return name.equals(CallerRules.ANY)
                || (PolicyValidator.CERTIFIED.matcher(name).matches()
                        && (star < 0 || (star == name.length() - 1 && name.endsWith("/*") && !name.endsWith("//*"))));
    }

    private void path(String position, String path, boolean mayBePrefix) {
        matches.path(position, path);
        int star = path.indexOf('*');
        if (star >= 0 && (!mayBePrefix || star < path.length() - 1)) {
            problems.add(
                    position,
                    PrintableText.of(path) + " (expected: an exact path"
                            + (mayBePrefix ? ", or a prefix with * at its end)" : ")"));
        }
    }
}
