package dev.store.api.text;

import dev.store.api.Internal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the environment variables that select a cluster, a namespace or a credential. An empty one usually comes from
 * {@code NAME=$UNSET}, so the default would be a target that the user did not mean.
 */
@Internal
public final class VariableText {
    private VariableText() {}

    /**
     * Returns the value of a variable, or null if it is not set.
     *
     * @throws IllegalArgumentException if it is set but empty
     */
    public static @Nullable String get(Map<String, String> variables, String name) {
        String value = variables.get(name);
        if (value != null && value.isBlank()) {
            throw new IllegalArgumentException(name + ": set but empty (expected: a value, or not set at all)");
        }
        return value;
    }
}
