package dev.store.server.mesh.policy;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.internal.WorkBudget;
import dev.store.api.v1.ConfigType;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRetry;
import dev.store.api.v1.TrafficRoute;
import dev.store.api.v1.TrafficRules;
import dev.store.server.configuration.content.rules.ContentTrees;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Reads traffic policies from the configuration entries that hold them. */
public final class PolicyParser {
    /** The configuration group of traffic policies. Each entry is named after its service. */
    public static final String GROUP = "store.traffic";

    private static final Set<String> STATUSES = Arrays.stream(Status.Code.values())
            .map(code -> code.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());

    private static final Pattern ZERO_IS_DEFAULT = Pattern.compile(
            "(retry\\.(budgetPercent|backoff|maxBackoff)|rateLimit\\.(per|burst)|ejection\\.(afterFailures|time)|breaker\\..*)$");

    private final ContentTrees trees;

    /**
     * @param trees parses the content of entries
     */
    public PolicyParser(ContentTrees trees) {
        this.trees = trees;
    }

    /**
     * Parses a stored policy from YAML or JSON. It applies only the checks that every release has applied.
     *
     * @throws dev.store.api.error.StoreException if the content is not a policy
     */
    public TrafficPolicy read(String service, ConfigType type, ByteString content) {
        JsonNode tree = trees.tree(GROUP, service, type, content);
        try {
            return read(service, tree, true, note -> {});
        } catch (StoreException e) {
            // Older versions read 01 as "1", so a stored policy may be valid only in that reading.
            return read(service, tree, false, note -> {});
        }
    }

    /**
     * Parses and fully validates a policy that is about to be published.
     *
     * @param notes receives warnings about values that do not mean what they seem to
     * @throws dev.store.api.error.StoreException if the policy must not be published
     */
    public TrafficPolicy readDraft(String service, ConfigType type, ByteString content, Consumer<String> notes) {
        // Every member reads the stored policy on the views' thread, so this budget also bounds that work.
        return WorkBudget.limit("checking the traffic policy of " + service, WorkBudget.SHORT_STEPS, () -> {
            TrafficPolicy policy = read(service, trees.tree(GROUP, service, type, content), true, notes);
            PolicyProblems problems = new PolicyProblems();
            PublicationCheck.run(policy, problems);
            problems.throwIfAny(service);
            return policy;
        });
    }

    /** The content as a tree; null if it is not a single document. */
    @Nullable
    JsonNode tree(String service, ConfigType type, ByteString content) {
        return trees.tree(GROUP, service, type, content);
    }

    private static TrafficPolicy read(
            String service, @Nullable JsonNode tree, boolean asWritten, Consumer<String> notes) {
        PolicyProblems problems = new PolicyProblems();
        PolicyReader reader = new PolicyReader(problems, asWritten);
        TrafficPolicy policy = TrafficPolicy.getDefaultInstance();
        if (tree == null) {
            problems.add("", "plain text or multiple documents (expected: a single YAML or JSON document)");
        } else {
            policy = reader.read(tree);
            if (!policy.getService().isEmpty() && !policy.getService().equals(service)) {
                problems.add("service", policy.getService() + " (expected: " + service + ", the name of its entry)");
            }
            policy = normalize(policy.toBuilder().setService(service));
            if (problems.isEmpty()) {
                new PolicyValidator(policy, problems).run();
            }
        }
        problems.throwIfAny(service);
        reader.zeros().stream()
                .filter(ZERO_IS_DEFAULT.asPredicate())
                .forEach(position -> notes.accept(position + ": 0 selects the default, as if the field were absent"));
        reader.emptyConditions()
                .keySet()
                .forEach(position -> notes.accept(position + " is empty, so it does not restrict the route"));
        reader.ignoredNames()
                .forEach(position -> notes.accept(position + ".name is ignored, because the key is the name"));
        return withoutDisabled(policy.toBuilder(), reader.zeros());
    }

    /** Turns off a mirror or an ejection of 0 percent. In the message, 0 would select the default. */
    private static TrafficPolicy withoutDisabled(TrafficPolicy.Builder policy, Set<String> zeros) {
        for (int i = 0; i < policy.getRoutesCount(); i++) {
            if (zeros.contains("routes[" + i + "].mirror.percent")) {
                policy.getRoutesBuilder(i).clearMirror();
            }
        }
        if (zeros.contains("ejection.maxPercent")) {
            policy.getEjectionBuilder().setAfterFailures(-1);
        }
        return policy.build();
    }

    static TrafficPolicy normalize(TrafficPolicy.Builder policy) {
        if (policy.hasAuthorization()) {
            policy.getAuthorizationBuilder().getAllowBuilderList().forEach(rule -> {
                for (int i = 0; i < rule.getMethodsCount(); i++) {
                    rule.setMethods(i, rule.getMethods(i).toUpperCase(Locale.ROOT));
                }
            });
        }
        if (policy.hasRules()) {
            normalize(policy.getRulesBuilder());
        }
        for (TrafficRoute.Builder route : policy.getRoutesBuilderList()) {
            if (route.hasRules()) {
                normalize(route.getRulesBuilder());
            }
            route.getMatchesBuilderList().forEach(match -> {
                for (int i = 0; i < match.getMethodsCount(); i++) {
                    match.setMethods(i, match.getMethods(i).toUpperCase(Locale.ROOT));
                }
            });
        }
        return policy.build();
    }

    private static void normalize(TrafficRules.Builder rules) {
        if (rules.hasRetry()) {
            TrafficRetry.Builder retry = rules.getRetryBuilder();
            for (int i = 0; i < retry.getOnCount(); i++) {
                String on = retry.getOn(i).toLowerCase(Locale.ROOT);
                String status = on.replace('-', '_');
                retry.setOn(i, STATUSES.contains(status) ? status : on);
            }
        }
    }
}
