package dev.store.cli.contextfile;

import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The immutable content of the contexts file.
 *
 * @param current the name of the current context; empty for none
 * @param all the contexts by name, in file order
 */
public record ClusterContexts(String current, Map<String, ClusterContext> all) {
    static final ClusterContexts NONE = new ClusterContexts("", Map.of());

    private static final int NAME_CHARACTERS = 64;

    /** Returns the current context, or null if there is none. */
    public @Nullable ClusterContext currentContext() {
        return current.isEmpty() ? null : all.get(current);
    }

    /** Returns the context with this name, or fails if it does not exist. */
    public ClusterContext named(String name) {
        ClusterContext context = all.get(name);
        if (context == null) {
            throw new LocalFailure(
                    "CONTEXT_NOT_FOUND",
                    "context: \"" + name + "\" (expected: "
                            + (all.isEmpty() ? "an existing context" : String.join(", ", all.keySet())) + ")",
                    "Create it with `store context add`.",
                    ExitCode.NO);
        }
        return context;
    }

    /** Returns a copy with this context added or replaced. */
    public ClusterContexts with(String name, ClusterContext context) {
        Map<String, ClusterContext> changed = new LinkedHashMap<>(all);
        changed.put(requireValidName(name), context);
        return new ClusterContexts(current, Collections.unmodifiableMap(changed));
    }

    /** Returns a copy without this context. */
    public ClusterContexts without(String name) {
        var _ = named(name);
        Map<String, ClusterContext> changed = new LinkedHashMap<>(all);
        changed.remove(name);
        return new ClusterContexts(current.equals(name) ? "" : current, Collections.unmodifiableMap(changed));
    }

    /** Returns a copy with another current context. An empty name unsets it. */
    public ClusterContexts withCurrent(String name) {
        if (!name.isEmpty()) {
            var _ = named(name);
        }
        return new ClusterContexts(name, all);
    }

    static String requireValidName(String name) {
        boolean valid = !name.isEmpty() && name.length() <= NAME_CHARACTERS;
        for (int i = 0; valid && i < name.length(); i++) {
            char c = name.charAt(i);
            valid = (c >= 'a' && c <= 'z')
                    || (c >= 'A' && c <= 'Z')
                    || (c >= '0' && c <= '9')
                    || (i > 0 && (c == '-' || c == '_' || c == '.'));
        }
        if (!valid) {
            throw new IllegalArgumentException("context: \"" + name + "\" (expected: 1 to " + NAME_CHARACTERS
                    + " letters, digits and . _ -, starting with a letter or digit)");
        }
        return name;
    }
}
