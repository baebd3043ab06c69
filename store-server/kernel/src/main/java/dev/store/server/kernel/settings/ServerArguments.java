package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.SettingsCatalog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of {@code store server}.
 *
 * @param action what to do
 * @param file the file named by {@code --config}, or null
 * @param json whether to print JSON instead of YAML
 * @param flags the settings, by dotted name
 */
public record ServerArguments(Action action, @Nullable Path file, boolean json, Map<String, String> flags) {
    /** What the command does. */
    public enum Action {
        START,
        PRINT_SETTINGS,
        HELP,
        VERSION
    }

    /**
     * Parses the arguments.
     *
     * @throws SettingsException with all invalid arguments
     */
    public static ServerArguments parse(SettingsCatalog catalog, List<String> arguments) {
        List<String> problems = new ArrayList<>();
        Action action = Action.START;
        Path file = null;
        boolean json = false;
        Map<String, String> flags = new LinkedHashMap<>();
        ArgumentIterator words = new ArgumentIterator(arguments, problems);
        while (words.next()) {
            switch (words.name) {
                case "-h", "--help", "help" -> action = Action.HELP;
                case "--version" -> action = Action.VERSION;
                case "--print-config" -> action = action == Action.START ? Action.PRINT_SETTINGS : action;
                case "--config" -> file = Path.of(words.value(false));
                case "-o", "--output" -> json = isJson(words.value(false), problems);
                default -> {
                    if (!words.name.startsWith("--")) {
                        problems.add(words.name + ": unexpected argument (expected: flags such as --node.name=n1)");
                        continue;
                    }
                    String name = words.name.substring(2);
                    String value = words.value(catalog.isSwitch(name));
                    if (flags.put(name, value) != null) {
                        problems.add("--" + name + ": set twice");
                    }
                }
            }
        }
        if (!problems.isEmpty() && action != Action.HELP) {
            throw new SettingsException(problems);
        }
        return new ServerArguments(action, file, json, flags);
    }

    /**
     * Returns the settings file: the one named by {@code --config}, else by {@code STORE_CONFIG}, else null. The command line
     * also uses that variable for its contexts file, which the server ignores.
     */
    public @Nullable Path fileOr(Map<String, String> environment) {
        String named = environment.get("STORE_CONFIG");
        if (file != null || named == null) {
            return file;
        }
        if (named.isBlank()) {
            throw new SettingsException(List.of("STORE_CONFIG: set but empty (expected: a file, or not set at all)"));
        }
        return SettingsSources.isContextsFile(Path.of(named)) ? null : Path.of(named);
    }

    private static boolean isJson(String format, List<String> problems) {
        if (!format.equals("json") && !format.equals("yaml")) {
            problems.add("-o: \"" + format + "\" (expected: yaml or json)");
        }
        return format.equals("json");
    }

    /** Iterates over arguments of the forms {@code --name=value}, {@code --name value} and {@code --name}. */
    private static final class ArgumentIterator {
        private final Iterator<String> rest;
        private final List<String> arguments;
        private final List<String> problems;
        private int position = -1;
        private String name = "";
        private @Nullable String attached;

        ArgumentIterator(List<String> arguments, List<String> problems) {
            this.arguments = arguments;
            this.rest = arguments.iterator();
            this.problems = problems;
        }

        boolean next() {
            if (!rest.hasNext()) {
                return false;
            }
            String word = rest.next();
            position++;
            int equals = word.startsWith("-") ? word.indexOf('=') : -1;
            name = equals < 0 ? word : word.substring(0, equals);
            attached = equals < 0 ? null : word.substring(equals + 1);
            return true;
        }

        /** The value of the current flag. A boolean flag may omit it, which means true. */
        String value(boolean isSwitch) {
            if (attached != null) {
                return attached;
            }
            boolean follows = position + 1 < arguments.size()
                    && !arguments.get(position + 1).startsWith("-");
            if (isSwitch && !(follows && isTruth(arguments.get(position + 1)))) {
                return "true";
            }
            if (!follows) {
                problems.add(name + ": no value (expected: " + name + "=VALUE)");
                return "";
            }
            position++;
            return rest.next();
        }

        private static boolean isTruth(String word) {
            return word.equalsIgnoreCase("true") || word.equalsIgnoreCase("false");
        }
    }
}
