package dev.store.cli.known;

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
public record KnownClusters(String current, Map<String, KnownCluster> all) {
    static final KnownClusters NONE = new KnownClusters("", Map.of());

    private static final int NAME_CHARACTERS = 64;

    /** Returns the current context, or null if there is none. */
    public @Nullable KnownCluster currentOne() {
        return current.isEmpty() ? null : all.get(current);
    }

    /** Returns the context with this name, or fails if it does not exist. */
    public KnownCluster named(String name) {
        KnownCluster known = all.get(name);
        if (known == null) {
            throw new LocalFailure(
                    "CONTEXT_NOT_FOUND",
                    "context: \"" + name + "\" (expected: "
                            + (all.isEmpty() ? "an existing context" : String.join(", ", all.keySet())) + ")",
                    "Create it with `store context add`.",
                    ExitCode.NO);
        }
        return known;
    }

    /** Returns a copy with this context added or replaced. */
    public KnownClusters with(String name, KnownCluster known) {
        Map<String, KnownCluster> changed = new LinkedHashMap<>(all);
        changed.put(checked(name), known);
        return new KnownClusters(current, Collections.unmodifiableMap(changed));
    }

    /** Returns a copy without this context. */
    public KnownClusters without(String name) {
        var unused = named(name);
        Map<String, KnownCluster> changed = new LinkedHashMap<>(all);
        changed.remove(name);
        return new KnownClusters(current.equals(name) ? "" : current, Collections.unmodifiableMap(changed));
    }

    /** Returns a copy with another current context. An empty name unsets it. */
    public KnownClusters using(String name) {
        if (!name.isEmpty()) {
            var unused = named(name);
        }
        return new KnownClusters(name, all);
    }

    static String checked(String name) {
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
