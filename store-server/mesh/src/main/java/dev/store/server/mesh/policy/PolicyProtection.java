package dev.store.server.mesh.policy;

import dev.store.api.v1.Encryption;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTarget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the protection that one version of a traffic policy has and another lacks. */
public final class PolicyProtection {
    private PolicyProtection() {}

    static List<String> lost(TrafficPolicy before, TrafficPolicy after) {
        List<String> lost = new ArrayList<>();
        if (before.hasTls() && !after.hasTls()) {
            lost.add("tls is removed, so calls are neither encrypted nor authenticated");
        } else if (isMutual(before) && !isMutual(after)) {
            lost.add("tls is no longer mutual, so callers may use plaintext");
        }
        if (before.hasAuthorization() && !after.hasAuthorization()) {
            lost.add("authorization is removed, so no rule limits the callers");
        } else if (CallerRules.isEnforced(before) && !CallerRules.isEnforced(after)) {
            lost.add("authorization is only observed, so its rules deny no call");
        } else if (CallerRules.isEnforced(before) && !allowsAll(before) && allowsAll(after)) {
            lost.add("authorization allows every call of every caller that has a certificate");
        } else if (CallerRules.isEnforced(before)) {
            openRules(after)
                    .filter(rule -> openRules(before).noneMatch(old -> covers(old, rule)))
                    .forEach(rule -> lost.add("authorization." + rule.name()
                            + " allows further calls of every caller that has a certificate"));
        }
        if (CallerRules.isEnforced(before) && CallerRules.isEnforced(after)) {
            after.getHealthPathsList().stream()
                    .filter(path -> !before.getHealthPathsList().contains(path))
                    .forEach(path -> lost.add("authorization no longer covers the health path " + path));
        }
        if (before.hasConsent() && !after.hasConsent()) {
            lost.add("consent is removed, so published routes of other teams reach the service");
        }
        if (!isMutual(after)) {
            lost.addAll(lostTargetTls(
                    targets(before),
                    targets(after.toBuilder().setService(before.getService()).build())));
        }
        return lost;
    }

    /** Describes the ports that were called only with ordinary TLS, and are now called without it. */
    public static List<String> lostTargetTls(List<TrafficTarget> before, List<TrafficTarget> after) {
        Map<List<String>, Boolean> hadTls = new HashMap<>();
        before.forEach(target ->
                hadTls.merge(List.of(target.getService(), target.getPort()), target.hasTls(), Boolean::logicalAnd));
        return after.stream()
                .filter(target ->
                        !target.hasTls() && hadTls.getOrDefault(List.of(target.getService(), target.getPort()), false))
                .map(target ->
                        "tls of the target " + target.getService() + " is removed, so its certificate is not verified")
                .distinct()
                .toList();
    }

    private static List<TrafficTarget> targets(TrafficPolicy policy) {
        return FlatRoute.of(policy).stream()
                .filter(route -> !route.action().hasRedirect())
                .flatMap(route -> route.targets().stream())
                .toList();
    }

    private static boolean isMutual(TrafficPolicy policy) {
        return policy.getTls().getMode() == Encryption.ENCRYPTION_MUTUAL;
    }

    private static boolean allowsAll(TrafficPolicy policy) {
        return openRules(policy).anyMatch(rule -> rule.methods().isEmpty() && hasAllPaths(rule));
    }

    private static Stream<CallerRules.Rule> openRules(TrafficPolicy policy) {
        return CallerRules.of(policy).stream().filter(rule -> rule.identities().contains(CallerRules.ANY));
    }

    private static boolean hasAllPaths(CallerRules.Rule rule) {
        return !rule.hasPaths() || rule.prefixes().contains("/");
    }

    /** Whether a rule matches every method and path that another one matches. */
    private static boolean covers(CallerRules.Rule wide, CallerRules.Rule narrow) {
        Predicate<String> isBelow = path -> wide.prefixes().stream().anyMatch(path::startsWith);
        return (wide.methods().isEmpty()
                        || (!narrow.methods().isEmpty() && wide.methods().containsAll(narrow.methods())))
                && (hasAllPaths(wide)
                        || (narrow.hasPaths()
                                && narrow.paths().stream().allMatch(isBelow.or(wide.paths()::contains))
                                && narrow.prefixes().stream().allMatch(isBelow)));
    }
}
