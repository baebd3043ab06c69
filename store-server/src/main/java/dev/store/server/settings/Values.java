package dev.store.server.settings;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The effective raw value of each setting. It parses the values on demand, and records their errors. */
final class Values {
    private final Catalog catalog;
    private final Map<String, GivenText> given;
    private final Problems problems;
    private boolean sound = true;

    Values(Catalog catalog, Map<String, GivenText> given, Problems problems) {
        this.catalog = catalog;
        this.given = new LinkedHashMap<>(given);
        this.problems = problems;
    }

    /** The declarations of the settings. */
    Catalog catalog() {
        return catalog;
    }

    /** Parses a setting. If the value is invalid, records the error and returns the default. */
    <T> T get(Setting<T> setting) {
        Kind<T> kind = setting.kind();
        String text = text(setting);
        try {
            T value = kind.parser().apply(text);
            if (kind.allowed().test(value)) {
                return value;
            }
            check(false, setting, value instanceof String ? quoted(text) : text, kind.range());
        } catch (IllegalArgumentException e) {
            check(false, setting, quoted(text), String.valueOf(e.getMessage()));
        }
        return kind.parser().apply(setting.defaultText());
    }

    /**
     * Parses a setting, or derives its value if it is empty. The derived value is then shown in the printed settings.
     */
    <T> T getOr(Setting<Optional<T>> setting, Supplier<T> derived) {
        T value = get(setting).orElseGet(derived);
        given.put(setting.name(), new GivenText(value.toString(), origin(setting)));
        return value;
    }

    /** Parses a setting that may be explicitly set to empty. The value is derived only if no source sets it. */
    <T> Optional<T> getUnlessSet(Setting<Optional<T>> setting, Supplier<Optional<T>> derived) {
        if (isSet(setting)) {
            return get(setting);
        }
        Optional<T> value = derived.get();
        given.put(setting.name(), new GivenText(value.map(Object::toString).orElse(""), GivenText.DEFAULT));
        return value;
    }

    /** Whether any source sets the setting. */
    boolean isSet(Setting<?> setting) {
        return !origin(setting).equals(GivenText.DEFAULT);
    }

    /** Records an error unless {@code valid} is true. */
    void check(boolean valid, Setting<?> setting, Object value, String expected) {
        if (!valid) {
            sound = false;
            problems.add(place(setting) + ": " + value + " (expected: " + expected + ")");
        }
    }

    /** Whether all values so far are valid. */
    boolean sound() {
        return sound;
    }

    /** The effective raw value. */
    String text(Setting<?> setting) {
        GivenText text = given.get(setting.name());
        return text == null ? setting.defaultText() : text.text().strip();
    }

    /** The source of the value: {@code default}, a file and line, a variable or a flag. */
    String origin(Setting<?> setting) {
        GivenText text = given.get(setting.name());
        return text == null ? GivenText.DEFAULT : text.origin();
    }

    private String place(Setting<?> setting) {
        String origin = origin(setting);
        if (origin.equals(GivenText.DEFAULT)) {
            return setting.name();
        }
        return origin.equals("--" + setting.name()) ? origin : origin + ": " + setting.name();
    }

    private static String quoted(String text) {
        return "\"" + text + "\"";
    }
}
