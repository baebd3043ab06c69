package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.Setting;
import dev.store.server.kernel.settings.parsing.SettingsCatalog;
import dev.store.server.kernel.settings.parsing.SettingsSection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Describes every setting, for {@code store server --help} and docs/reference/settings.md. */
public final class SettingsReference {
    private static final int WIDTH = 110;

    private SettingsReference() {}

    /** The help text of all flags, wrapped to the width of a terminal. */
    public static List<String> flags(SettingsCatalog catalog) {
        List<String> lines = new ArrayList<>();
        for (Setting<?> setting : catalog.settings()) {
            String value = setting.defaultText().isEmpty() ? "" : " [" + setting.defaultText() + "]";
            String range = setting.type().range().isEmpty()
                    ? ""
                    : "  " + setting.type().range();
            lines.add("  --" + setting.name() + "=" + setting.type().label().toUpperCase(Locale.ROOT) + value + range);
            wrap(setting.meaning(), lines);
        }
        return lines;
    }

    /** The tables of docs/reference/settings.md. */
    public static String markdown(SettingsCatalog catalog) {
        StringBuilder text = new StringBuilder();
        for (SettingsSection section : catalog.sections()) {
            text.append("\n### ").append(section.name()).append("\n\n");
            text.append("| key | value | default | environment | meaning |\n|---|---|---|---|---|\n");
            for (Setting<?> setting : section.settings()) {
                String range = setting.type().range();
                text.append("| `").append(setting.name()).append("` | ");
                text.append(setting.type().label()).append(range.isEmpty() ? "" : ": " + range);
                text.append(" | ").append(setting.defaultText().isEmpty() ? "" : "`" + setting.defaultText() + "`");
                text.append(" | `").append(setting.environmentName()).append("` | ");
                text.append(setting.meaning()).append(" |\n");
            }
        }
        return text.toString();
    }

    private static void wrap(String text, List<String> lines) {
        StringBuilder line = new StringBuilder("     ");
        for (String word : text.split(" ", -1)) {
            if (line.length() + word.length() > WIDTH) {
                lines.add(line.toString());
                line = new StringBuilder("     ");
            }
            line.append(' ').append(word);
        }
        lines.add(line.toString());
    }
}
