package dev.store.server.kernel.settings.parsing;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Collects the errors in the settings, so that they can all be reported at once. */
public final class SettingsErrors {
    private final Set<String> found = new LinkedHashSet<>();

    /** Adds an error. */
    public void add(String problem) {
        found.add(problem);
    }

    /** Throws the exception that the factory creates from the errors, if there are any. */
    public void throwIfAny(Function<List<String>, RuntimeException> factory) {
        if (!found.isEmpty()) {
            throw factory.apply(new ArrayList<>(found));
        }
    }
}
