package dev.store.server.mesh.policy;

import com.google.protobuf.Message;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRoute;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads and validates a document that is not a traffic policy but has its syntax and its routes, such as a gateway. It
 * collects the errors of one document, each with its position.
 */
public final class PolicyDocument {

    private final String name;
    private final PolicyProblems problems = new PolicyProblems();
    private final PolicyReader reader = new PolicyReader(problems, true);
    private final MatchValidator matches = new MatchValidator(problems);
    private final RulesValidator rules = new RulesValidator(problems);

    /** @param name starts the error message, such as {@code gateway edge} */
    public PolicyDocument(String name) {
        this.name = name;
    }

    /** Reads the fields of a parsed entry into a message. A null tree stands for content that is not one document. */
    public void read(@Nullable JsonNode tree, Message.Builder into) {
        if (tree == null || !tree.isObject()) {
            problems.add("", "not a mapping of fields (expected: a single YAML or JSON document)");
        } else {
            reader.message("", tree, into);
        }
    }

    /** Adds an error for each name that the key of its item would silently replace. */
    public void refuseIgnoredNames() {
        reader.ignoredNames()
                .forEach(position ->
                        problems.add(position + ".name", "differs from the key (expected: only one of them)"));
    }

    /** Whether the field at a position was written as 0, which a message cannot tell from an absent field. */
    public boolean isZero(String position) {
        return reader.zeros().contains(position);
    }

    /**
     * Adds an error for each condition that was read as an empty string, as an unset template variable leaves it.
     *
     * @param sections whether an empty list or mapping of conditions is an error too
     */
    public void refuseEmptyConditions(boolean sections) {
        reader.emptyConditions().forEach((position, value) -> {
            if (sections || (value.isValueNode() && !value.isNull())) {
                problems.add(position, "is empty (expected: a condition; to match every request, remove the field)");
            }
        });
    }

    /** A route with its methods and retry conditions in their canonical spelling. */
    public static TrafficRoute normalize(TrafficRoute route) {
        return PolicyParser.normalize(TrafficPolicy.newBuilder().addRoutes(route))
                .getRoutes(0);
    }

    /**
     * Validates routes as those of a policy that is about to be published.
     *
     * @param prefix the position of the routes' parent, with a trailing dot
     */
    public void routes(String prefix, List<TrafficRoute> routes) {
        TrafficPolicy policy = TrafficPolicy.newBuilder().addAllRoutes(routes).build();
        PolicyProblems found = new PolicyProblems();
        new PolicyValidator(policy, found).run();
        if (found.isEmpty()) {
            PublicationCheck.run(policy, found);
        }
        problems.addAll(prefix, found);
    }

    /** Validates the name of a header. */
    public void headerName(String position, String header) {
        matches.headerName(position, header);
    }

    /** Validates a duration. */
    public void time(String position, long millis, long mostMillis) {
        rules.time(position, millis, mostMillis);
    }

    /** Validates a number or a count, and returns whether it is in the range. */
    public boolean between(String position, long actual, long least, long most) {
        return rules.between(position, actual, least, most);
    }

    /**
     * Adds an error.
     *
     * @param reason the value, followed by the expectation in parentheses
     */
    public void problem(String position, String reason) {
        problems.add(position, reason);
    }

    /** Throws {@code SCHEMA_VIOLATED} if any error was collected. */
    public void throwIfInvalid() {
        problems.refuseIfAny(name);
    }
}
