package dev.store.server.kernel.settings.parsing;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The effective raw value of each setting. It parses the values on demand, and records their errors. */
public final class SettingValues {
    private final SettingsCatalog catalog;
    private final Map<String, RawValue> given;
    private final SettingsErrors errors;
    private boolean allValid = true;

    public SettingValues(SettingsCatalog catalog, Map<String, RawValue> given, SettingsErrors errors) {
        this.catalog = catalog;
        this.given = new LinkedHashMap<>(given);
        this.errors = errors;
    }

    /** The declarations of the settings. */
    public SettingsCatalog catalog() {
        return catalog;
    }

    /** Parses a setting. If the value is invalid, records the error and returns the default. */
    public <T> T get(Setting<T> setting) {
        SettingType<T> type = setting.type();
        String text = text(setting);
        try {
            T value = type.parser().apply(text);
            if (type.allowed().test(value)) {
                return value;
            }
            check(false, setting, value instanceof String ? quoted(text) : text, type.range());
        } catch (IllegalArgumentException e) {
            check(false, setting, quoted(text), String.valueOf(e.getMessage()));
        }
        return type.parser().apply(setting.defaultText());
    }

    /**
     * Parses a setting, or derives its value if it is empty. The derived value is then shown in the printed settings.
     */
    public <T> T getOr(Setting<Optional<T>> setting, Supplier<T> derived) {
        T value = get(setting).orElseGet(derived);
        given.put(setting.name(), new RawValue(value.toString(), origin(setting)));
        return value;
    }

    /** Parses a setting that may be explicitly set to empty. The value is derived only if no source sets it. */
    public <T> Optional<T> getUnlessSet(Setting<Optional<T>> setting, Supplier<Optional<T>> derived) {
        if (isSet(setting)) {
            return get(setting);
        }
        Optional<T> value = derived.get();
        given.put(setting.name(), new RawValue(value.map(Object::toString).orElse(""), RawValue.DEFAULT));
        return value;
    }

    /** Whether any source sets the setting. */
    public boolean isSet(Setting<?> setting) {
        return !origin(setting).equals(RawValue.DEFAULT);
    }

    /** Records an error unless {@code valid} is true. */
    public void check(boolean valid, Setting<?> setting, Object value, String expected) {
        if (!valid) {
            allValid = false;
            errors.add(place(setting) + ": " + value + " (expected: " + expected + ")");
        }
    }

    /** Whether all values so far are valid. */
    public boolean allValid() {
        return allValid;
    }

    /** The effective raw value. */
    public String text(Setting<?> setting) {
        RawValue text = given.get(setting.name());
        return text == null ? setting.defaultText() : text.text().strip();
    }

    /** The source of the value: {@code default}, a file and line, a variable or a flag. */
    public String origin(Setting<?> setting) {
        RawValue text = given.get(setting.name());
        return text == null ? RawValue.DEFAULT : text.origin();
    }

    private String place(Setting<?> setting) {
        String origin = origin(setting);
        if (origin.equals(RawValue.DEFAULT)) {
            return setting.name();
        }
        return origin.equals("--" + setting.name()) ? origin : origin + ": " + setting.name();
    }

    private static String quoted(String text) {
        return "\"" + text + "\"";
    }
}
