package dev.store.server.configuration.release;

import dev.store.api.format.ConfigTypes;
import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Detects a version that takes all values from its subscribers, as the output of a failed program does. */
final class EmptyContent {
    /** The serialized forms of a document without values. */
    private static final Set<String> DOCUMENTS = Set.of("", "{}", "[]", "null", "~", "\"\"", "''");

    /** A key without a value, as {@code "password: $UNSET"} gives. */
    private static final Pattern EMPTY_KEY = Pattern.compile("(?:export )?[\\w.\"-]++ *+[:=] *+(?:\"\"|'')?,?");

    private static final Pattern SECTION = Pattern.compile("\\[[\\w. -]++]");

    /** None of these forms can have more lines. */
    private static final int MAX_LINES = 2;

    private EmptyContent() {}

    /**
     * Describes the harm, if there is one.
     *
     * @param next has plain content
     */
    static List<String> of(EntryName name, @Nullable EntryState state, ConfigEntry next) {
        EntryVersion replaced = state == null ? null : state.exists() ? state.newest() : state.canary();
        return replaced == null || replaced.number() == next.getVersion() || !isEmpty(next) || isKnownEmpty(replaced)
                ? List.of()
                : List.of("the new content of " + name + " is empty, so its subscribers lose all values");
    }

    private static boolean isKnownEmpty(EntryVersion version) {
        ConfigEntry entry = version.entry();
        return !entry.getSecret() && (entry.getSizeBytes() == 0 || (version.cached() && isEmpty(entry)));
    }

    private static boolean isEmpty(ConfigEntry entry) {
        ConfigType type = ConfigTypes.of(entry);
        String text = FileText.withoutMark(entry.getContent().toStringUtf8());
        if (type == ConfigType.CONFIG_TYPE_TEXT) {
            return text.isBlank();
        }
        return DOCUMENTS.contains(text.lines()
                .map(String::strip)
                .filter(line -> !isWithoutValue(type, line))
                .limit(MAX_LINES + 1)
                .collect(Collectors.joining())
                .replace(" ", ""));
    }

    private static boolean isWithoutValue(ConfigType type, String line) {
        return line.isEmpty()
                || line.startsWith("#")
                || EMPTY_KEY.matcher(line).matches()
                || ((type == ConfigType.CONFIG_TYPE_INI || type == ConfigType.CONFIG_TYPE_TOML)
                        && SECTION.matcher(line).matches())
                || (type == ConfigType.CONFIG_TYPE_PROPERTIES && line.startsWith("!"))
                || (type == ConfigType.CONFIG_TYPE_INI && line.startsWith(";"))
                || (type == ConfigType.CONFIG_TYPE_YAML && (line.equals("---") || line.equals("...")));
    }
}
