package dev.store.server.settings;

import java.util.Locale;

/**
 * One setting, declared once in its {@link Section}: flag, environment variable, help, docs/reference/settings.md, bounds and errors
 * follow from it.
 *
 * @param name dotted name, as in the file and after {@code --}
 * @param kind which texts it takes
 * @param defaultText text that stands if nobody sets it; empty for a value that is derived from others
 * @param meaning one sentence or two for people, without what the kind says
 */
record Setting<T>(String name, Kind<T> kind, String defaultText, String meaning) {
    /** Name of the environment variable that sets it. */
    String environmentName() {
        return "STORE_" + name.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
