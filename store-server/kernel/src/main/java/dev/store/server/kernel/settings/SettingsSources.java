package dev.store.server.kernel.settings;

import dev.store.server.kernel.settings.parsing.RawValue;
import dev.store.server.kernel.settings.parsing.SettingValues;
import dev.store.server.kernel.settings.parsing.SettingsCatalog;
import dev.store.server.kernel.settings.parsing.SettingsErrors;
import dev.store.server.kernel.settings.parsing.SettingsFile;
import dev.store.server.kernel.settings.parsing.Suggestion;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The sources of settings. Later sources override earlier ones: defaults, file, environment, flags.
 *
 * @param file the settings file, or null for none
 * @param environment the environment variables; only those of the form {@code STORE_SECTION_KEY} are used
 * @param flags values by dotted name
 */
public record SettingsSources(@Nullable Path file, Map<String, String> environment, Map<String, String> flags) {
    /** Environment files for containers keep the quotes that a shell would remove. */
    private static final Pattern QUOTED = Pattern.compile("^([\"'])(.*)\\1$", Pattern.DOTALL);

    /**
     * The variables that Kubernetes sets in a pod for each Service of its namespace. A Service named {@code store-client}
     * gives {@code STORE_CLIENT_PORT}, {@code STORE_CLIENT_SERVICE_HOST} and so on.
     */
    private static final Pattern SERVICE_LINK = Pattern.compile(
            ".+_(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)");

    private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://.+");

    public SettingsSources {
        environment = Map.copyOf(environment);
        // The order in which flags were given is the order in which problems are reported.
        flags = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(flags));
    }

    /** Returns whether the file is a contexts file of the command line, and so holds no settings. */
    public static boolean isContextsFile(Path file) {
        return SettingsFile.holdsContexts(file);
    }

    /** Merges the sources into the effective raw value of each setting. */
    public SettingValues read(SettingsCatalog catalog, SettingsErrors errors) {
        Map<String, RawValue> given = new LinkedHashMap<>();
        if (file != null) {
            given.putAll(SettingsFile.read(catalog, file, errors));
        }
        given.putAll(fromEnvironment(catalog, errors));
        flags.forEach((name, text) -> {
            if (catalog.find(name).isPresent()) {
                given.put(name, new RawValue(text, "--" + name));
            } else {
                errors.add("--" + name + ": unknown flag"
                        + Suggestion.forName(name, catalog.names()).replace("mean ", "mean --"));
            }
        });
        return new SettingValues(catalog, given, errors);
    }

    private Map<String, RawValue> fromEnvironment(SettingsCatalog catalog, SettingsErrors errors) {
        Map<String, String> names = new LinkedHashMap<>();
        catalog.settings().forEach(setting -> names.put(setting.environmentName(), setting.name()));
        // Other Store programs have their own variables (STORE_ENDPOINTS), so only those named after a section belong
        // to the server.
        List<String> prefixes = catalog.sections().stream()
                .filter(section -> !section.hasSharedPrefix())
                .map(section -> "STORE_" + section.name().toUpperCase(Locale.ROOT) + "_")
                .toList();
        Map<String, RawValue> given = new LinkedHashMap<>();
        new TreeMap<>(environment).forEach((variable, text) -> {
            String name = names.get(variable);
            if (name != null) {
                String value = QUOTED.matcher(text.strip()).replaceFirst("$2");
                if (value.isEmpty()) {
                    // NAME=$UNSET would silently turn off the backup, or drop the other members.
                    errors.add(variable + ": set but empty (expected: a value, or not set at all; the flag --" + name
                            + "= clears a setting)");
                } else {
                    given.put(name, new RawValue(value, variable));
                }
            } else if ((prefixes.stream().anyMatch(variable::startsWith) && !isSetByKubernetes(variable, text))
                    || names.containsKey(variable.replace("STORE_ADAPTER_", "STORE_ADAPTERS_"))) {
                errors.add(variable + ": unknown environment variable" + Suggestion.forName(variable, names.keySet()));
            }
        });
        return given;
    }

    /** {@code STORE_CLIENT_PORT=7400} is a user's mistake and is reported. Kubernetes gives that variable a URL. */
    private static boolean isSetByKubernetes(String variable, String value) {
        return SERVICE_LINK.matcher(variable).matches()
                || (variable.endsWith("_PORT") && SERVICE_URL.matcher(value).matches());
    }
}
