package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.RawValue;
import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingType;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.io.JsonStringEncoder;

/** Prints the effective settings with the source of each value, as YAML or JSON. */
public final class SettingsPrinter {
    /** Values that need no quotes in YAML. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9./][A-Za-z0-9._/-]*(:[0-9]+)?");

    private SettingsPrinter() {}

    /** YAML that can be used as {@code store.yaml}. */
    public static String yaml(ServerSettings settings) {
        return yaml(settings.values());
    }

    public static String yaml(SettingValues values) {
        StringBuilder text = new StringBuilder();
        for (SettingsSection section : values.catalog().sections()) {
            text.append(section.name()).append(":\n");
            for (Setting<?> setting : section.settings()) {
                String value = values.text(setting);
                String comment = "  # " + values.origin(setting) + "\n";
                text.append("  ").append(section.keyOf(setting)).append(':');
                if (setting.type().list() && !value.isEmpty()) {
                    text.append(comment);
                    SettingType.items(value)
                            .forEach(item ->
                                    text.append("    - ").append(yamlText(item)).append('\n'));
                } else {
                    text.append(' ').append(yamlText(value)).append(comment);
                }
            }
        }
        return text.toString();
    }

    /** JSON: {@code {"node.name": {"value": "n1", "origin": "default"}, …}}. */
    public static String json(ServerSettings settings) {
        SettingValues values = settings.values();
        return values.catalog().settings().stream()
                .map(setting -> "  " + quoted(setting.name()) + ": {\"value\": " + quoted(values.text(setting))
                        + ", \"origin\": " + quoted(values.origin(setting)) + "}")
                .collect(Collectors.joining(",\n", "{\n", "\n}\n"));
    }

    /** The explicitly set values on one line, for the log. */
    public static String settings(ServerSettings settings) {
        SettingValues values = settings.values();
        return values.catalog().settings().stream()
                .filter(setting -> !values.origin(setting).equals(RawValue.DEFAULT))
                .map(setting -> setting.name() + "=" + values.text(setting))
                .collect(Collectors.joining(" "));
    }

    private static String yamlText(String text) {
        return PLAIN.matcher(text).matches() ? text : quoted(text);
    }

    /** A JSON string, which is a YAML string too. */
    private static String quoted(String text) {
        return "\"" + String.valueOf(JsonStringEncoder.getInstance().quoteAsCharArray(text)) + "\"";
    }
}
