package dev.store.server.mesh.policy;

import dev.store.api.traffic.RequestPaths;
import dev.store.api.v1.Encryption;
import dev.store.api.v1.Enforcement;
import dev.store.api.v1.TrafficCallerRule;
import dev.store.api.v1.TrafficDecision;
import dev.store.api.v1.TrafficPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The authorization rules of a traffic policy in normalized form. The RBAC filters of sidecars and gRPC servers are built from these
 * rules, and {@code explain} evaluates them, so all three decide alike. Rules only allow calls: a rule that is left out, or a
 * path that is spelled in an unforeseen way, can therefore only cause a denial.
 */
public final class CallerRules {
    /** The identity that stands for any verified certificate. */
    public static final String ANY = "*";

    /** The name of the rule for the health paths. */
    public static final String HEALTH = "healthPaths";

    /**
     * Matches the normalized paths that an application may still resolve to a place outside their prefix: those with an escaped slash,
     * backslash or NUL, with a doubly escaped dot or slash, or with a dot segment that has parameters, such as {@code /..;/}.
     */
    public static final String AMBIGUOUS_PATH = "(?i).*(%2f|%5c|%00|%25(2e|2f|5c)|/\\.\\.?(;|%3b)).*";

    private static final Pattern AMBIGUOUS = Pattern.compile(AMBIGUOUS_PATH);
    private static final String GRPC_HEALTH = "/grpc.health.v1.Health/";

    /**
     * A rule. An empty list places no condition on the call.
     *
     * @param identities an identity that ends with {@code *} is a prefix
     * @param paths normalized exact paths
     * @param prefixes normalized path prefixes, which match no {@linkplain #AMBIGUOUS_PATH ambiguous path}; a call needs one of
     *     {@code paths} or of these
     */
    public record Rule(
            String name, List<String> identities, List<String> methods, List<String> paths, List<String> prefixes) {
        public boolean hasPaths() {
            return !paths.isEmpty() || !prefixes.isEmpty();
        }

        /** Whether the rule can be applied to a TCP connection, which has neither a method nor a path. */
        public boolean appliesToTcp() {
            return methods.isEmpty() && !hasPaths();
        }

        boolean allowsCaller(String identity) {
            return identities.isEmpty()
                    || (!identity.isEmpty()
                            && identities.stream()
                                    .anyMatch(each -> each.endsWith(ANY)
                                            ? identity.startsWith(withoutStar(each))
                                            : each.equals(identity)));
        }

        boolean allowsCall(String method, String path) {
            return (methods.isEmpty() || methods.contains(method))
                    && (!hasPaths()
                            || paths.contains(path)
                            || (prefixes.stream().anyMatch(path::startsWith)
                                    && !AMBIGUOUS.matcher(path).matches()));
        }
    }

    private CallerRules() {}

    /** Whether the policy denies the calls that its rules do not allow. */
    public static boolean isEnforced(TrafficPolicy policy) {
        return policy.hasAuthorization() && policy.getAuthorization().getMode() != Enforcement.ENFORCEMENT_OBSERVE;
    }

    /** The rules that the policy lists, followed by those for its health paths. */
    public static List<Rule> of(TrafficPolicy policy) {
        List<Rule> rules = new ArrayList<>();
        for (TrafficCallerRule rule : policy.getAuthorization().getAllowList()) {
            rules.add(new Rule(
                    "allow[" + rules.size() + "]",
                    rule.getFromList(),
                    rule.getMethodsList(),
                    spellings(rule.getPathsList().stream().filter(path -> !path.endsWith(ANY)), false),
                    spellings(
                            rule.getPathsList().stream()
                                    .filter(path -> path.endsWith(ANY))
                                    .map(CallerRules::withoutStar),
                            true)));
        }
        rules.addAll(health(policy));
        return rules;
    }

    /** The rules that {@code tls.mode: mutual} amounts to: any caller with a certificate, and anybody on the health paths. */
    public static List<Rule> certifiedCallers(TrafficPolicy policy) {
        Rule any = new Rule("tls", List.of(ANY), List.of(), List.of(), List.of());
        return Stream.concat(Stream.of(any), health(policy).stream()).toList();
    }

    /** The callers that may open a TCP connection, in sorted order. */
    public static List<String> tcpCallers(TrafficPolicy policy) {
        return of(policy).stream()
                .filter(Rule::appliesToTcp)
                .flatMap(rule -> rule.identities().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static List<Rule> health(TrafficPolicy policy) {
        List<String> all = spellings(policy.getHealthPathsList().stream(), false);
        List<String> grpc =
                all.stream().filter(path -> path.startsWith(GRPC_HEALTH)).toList();
        return Stream.of(
                        new Rule(HEALTH, List.of(), List.of("GET", "HEAD"), all, List.of()),
                        new Rule(HEALTH + ".grpc", List.of(), List.of("POST"), grpc, List.of()))
                .filter(Rule::hasPaths)
                .toList();
    }

    private static String normalize(TrafficPolicy policy, String pathAndQuery) {
        return RequestPaths.normalize(pathAndQuery.split("\\?", 2)[0], policy.getKeepDoubleSlashes());
    }

    private static List<String> spellings(Stream<String> paths, boolean prefix) {
        return paths.flatMap(path -> RequestPaths.spellings(path, prefix).stream())
                .distinct()
                .toList();
    }

    /** The text before the {@code *} at the end of an identity or a path. */
    public static String withoutStar(String pattern) {
        return pattern.substring(0, pattern.length() - 1);
    }

    /**
     * Decides on a call as a sidecar does.
     *
     * @param policy a policy with authorization
     * @param identity empty for a caller without a certificate
     */
    public static TrafficDecision decide(TrafficPolicy policy, String identity, String method, String pathAndQuery) {
        String path = normalize(policy, pathAndQuery);
        TrafficDecision.Builder decision = TrafficDecision.newBuilder().setEnforced(isEnforced(policy));
        List<Rule> ofCaller =
                of(policy).stream().filter(rule -> rule.allowsCaller(identity)).toList();
        for (Rule rule : ofCaller) {
            if (rule.allowsCall(method, path)) {
                boolean health = rule.identities.isEmpty();
                return decision.setAllowed(true)
                        .setRule(health ? HEALTH : rule.name)
                        .setReason(
                                health
                                        ? "anybody may call a health path"
                                        : identity + " may call " + method + " " + path)
                        .build();
            }
        }
        if (identity.isEmpty()) {
            return withoutCertificate(policy);
        }
        if (ofCaller.stream().allMatch(rule -> rule.identities.isEmpty())) {
            return decision.setReason("no rule lists " + identity).build();
        }
        return decision.setReason("no rule for " + identity + " allows " + method + " " + path
                        + (AMBIGUOUS.matcher(path).matches()
                                ? "; a path that can escape its prefix matches only exactly"
                                : ""))
                .build();
    }

    /** Decides on a connection as the sidecar of a TCP application does. The parameters are those of {@link #decide}. */
    public static TrafficDecision decideConnection(TrafficPolicy policy, String identity) {
        if (identity.isEmpty()) {
            return withoutCertificate(policy);
        }
        TrafficDecision.Builder decision = TrafficDecision.newBuilder().setEnforced(isEnforced(policy));
        return of(policy).stream()
                .filter(rule -> rule.appliesToTcp() && rule.allowsCaller(identity))
                .findFirst()
                .map(rule -> decision.setAllowed(true).setRule(rule.name).setReason(identity + " may connect"))
                .orElseGet(() -> decision.setReason("no rule without methods and paths lists " + identity))
                .build();
    }

    private static TrafficDecision withoutCertificate(TrafficPolicy policy) {
        return TrafficDecision.newBuilder()
                .setReason("the caller has no certificate")
                .setEnforced(isEnforced(policy) || policy.getTls().getMode() == Encryption.ENCRYPTION_MUTUAL)
                .build();
    }
}
