package dev.store.server.settings;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;

/** Collects the errors in the settings, so that they can all be reported at once. */
final class Problems {
    private final Set<String> found = new LinkedHashSet<>();

    /** Adds an error. */
    void add(String problem) {
        found.add(problem);
    }

    /** Throws if anything is wrong. */
    void throwIfAny() {
        if (!found.isEmpty()) {
            throw new SettingsException(new ArrayList<>(found));
        }
    }
}
