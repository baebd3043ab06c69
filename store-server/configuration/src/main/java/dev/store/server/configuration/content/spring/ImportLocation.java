package dev.store.server.configuration.content.spring;

import dev.store.api.v1.ConfigKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One location of {@code spring.config.import}.
 *
 * @param text the location as it was written
 * @param name the entry's name, if the location names one entry
 */
public record ImportLocation(String text, boolean optional, Kind kind, String group, String name) {
    /** What a location refers to. */
    public enum Kind {
        /** The application's entries in a group: {@code ./}, {@code store:} or {@code store:GROUP/}. */
        APPLICATION,
        /** An entry in the importing entry's group, with its profile-specific variants: {@code extra.yml}. */
        RELATIVE,
        /** Exactly one entry: {@code store:GROUP/NAME}. */
        ENTRY,
        /** Something outside Store, such as {@code classpath:extra.yml}. */
        FOREIGN
    }

    /** By rising precedence. The Config Server knows only the last three. */
    private static final List<String> EXTENSIONS = List.of("", ".toml", ".json", ".yaml", ".yml", ".properties");

    private static final String OPTIONAL = "optional:";
    private static final String STORE = "store:";

    /** Hints for the format and the encoding have no effect: an entry has a type, and is always UTF-8. */
    private static final Pattern HINTS = Pattern.compile("\\[.*]$");

    /** The location at which the loading starts. */
    public static ImportLocation root(String group) {
        return new ImportLocation(STORE + group + "/", true, Kind.APPLICATION, group, "");
    }

    /**
     * Parses one item of the property, which may have several locations between semicolons.
     *
     * @param group the group of the importing entry
     */
    public static List<ImportLocation> parseList(String item, String group) {
        return Arrays.stream(item.split(";", -1))
                .filter(text -> !text.isBlank() && !text.equals(OPTIONAL))
                .map(text -> parse(text, group))
                .toList();
    }

    private static ImportLocation parse(String text, String group) {
        boolean optional = text.startsWith(OPTIONAL);
        String location = optional ? text.substring(OPTIONAL.length()) : text;
        if (location.startsWith(STORE)) {
            String[] parts = location.substring(STORE.length()).split("/", 2);
            if (parts.length == 1) {
                Kind kind = parts[0].isEmpty() ? Kind.APPLICATION : Kind.FOREIGN;
                return new ImportLocation(text, optional, kind, SpringNames.DEFAULT_GROUP, "");
            }
            Kind kind = parts[1].isEmpty() ? Kind.APPLICATION : Kind.ENTRY;
            return new ImportLocation(text, optional, kind, parts[0], parts[1]);
        }
        String name = HINTS.matcher(location.startsWith("./") ? location.substring(2) : location)
                .replaceFirst("");
        if (name.contains(":") || name.contains("/")) {
            return new ImportLocation(text, optional, Kind.FOREIGN, group, "");
        }
        return new ImportLocation(text, optional, name.isEmpty() ? Kind.APPLICATION : Kind.RELATIVE, group, name);
    }

    /** Returns whether the import fails if it finds no entry. */
    public boolean isRequired() {
        return !optional && kind != Kind.APPLICATION;
    }

    /**
     * Returns the entries that the location can refer to, by rising precedence.
     *
     * @param suffix {@code -PROFILE} for the variants of a profile, or empty
     */
    public List<ConfigKey> keys(List<String> applications, String suffix) {
        List<String> names = new ArrayList<>();
        if (kind == Kind.APPLICATION) {
            applications.forEach(
                    application -> EXTENSIONS.forEach(extension -> names.add(application + suffix + extension)));
        } else if (kind == Kind.RELATIVE) {
            int dot = text.contains("[.") || text.contains("[extension") ? -1 : name.lastIndexOf('.');
            names.add(dot < 0 ? name + suffix : name.substring(0, dot) + suffix + name.substring(dot));
        } else if (kind == Kind.ENTRY && suffix.isEmpty()) {
            names.add(name);
        }
        return names.stream()
                .map(entry ->
                        ConfigKey.newBuilder().setGroup(group).setName(entry).build())
                .toList();
    }
}
