package dev.store.server.mesh.policy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects the validation errors of a policy, each with its position. */
final class PolicyProblems {
    /** The most errors that a message lists. */
    private static final int MAX_LISTED = 5;

    private record Problem(String path, String reason) {}

    private final List<Problem> found = new ArrayList<>();
    private int more;

    /**
     * Adds an error.
     *
     * @param path its position, such as {@code routes[2].targets[0].weight}
     * @param reason the value, followed by the expectation in parentheses
     */
    void add(String path, String reason) {
        if (found.size() < MAX_LISTED) {
            found.add(new Problem(path, reason));
        } else {
            more++;
        }
    }

    /** Adds the errors of a part of the document, whose positions are relative to a prefix. */
    void addAll(String prefix, PolicyProblems part) {
        part.found.forEach(problem -> add(prefix + (problem.path.isEmpty() ? "routes" : problem.path), problem.reason));
        more += part.more;
    }

    boolean isEmpty() {
        return found.isEmpty();
    }

    /** Throws {@code SCHEMA_VIOLATED} if any error was collected. */
    void throwIfAny(String service) {
        refuseIfAny("traffic policy of " + service);
    }

    /** Throws {@code SCHEMA_VIOLATED} for the named document if any error was collected. */
    void refuseIfAny(String document) {
        if (found.isEmpty()) {
            return;
        }
        Problem first = found.get(0);
        throw new StoreException(
                ErrorCode.SCHEMA_VIOLATED,
                document + ": "
                        + found.stream()
                                .map(problem ->
                                        problem.path.isEmpty() ? problem.reason : problem.path + ": " + problem.reason)
                                .collect(Collectors.joining("; "))
                        + (more > 0 ? "; and " + more + " more" : ""),
                Map.of("path", first.path, "reason", first.reason),
                null);
    }
}
