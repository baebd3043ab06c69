package dev.store.cli.configuration;

import dev.store.api.text.FileText;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigType;
import dev.store.cli.command.Context;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Warns on standard error about content that is valid but was probably published by mistake. */
public final class ContentWarnings {
    private static final Pattern ENV_FILE = Pattern.compile("(.*/)?\\.env(\\.[^/]*)?|.*\\.env");
    private static final Pattern ENV_ASSIGNMENT = Pattern.compile("(export +)?[A-Z_][A-Z0-9_]*=.*");

    /** An {@code export} prefix, a quoted value, a trailing comment or trailing blanks. */
    private static final Pattern ENV_SYNTAX = Pattern.compile("^export |^[^=]*= *[\"']|[ \t]#|[ \t]$");

    private static final Pattern PROPERTY_FILE = Pattern.compile(".*\\.(ya?ml|properties)");

    private ContentWarnings() {}

    /** Prints the warnings of a response. */
    public static void fromServer(Context context, List<String> warnings) {
        warnings.forEach(warning -> warn(context, warning.replaceAll("\\p{Cc}", "?")));
    }

    /**
     * Warns if a {@code .env} file is published as properties and uses syntax that Java properties do not have.
     *
     * @param file the file that the content came from, or null
     */
    static void envAsProperties(Context context, ConfigDraft draft, @Nullable String file) {
        if (draft.getType() != ConfigType.CONFIG_TYPE_PROPERTIES) {
            return;
        }
        List<String> lines = valueLines(draft);
        boolean env = (file != null && ENV_FILE.matcher(file).matches())
                || ENV_FILE.matcher(draft.getKey().getName()).matches()
                || lines.stream().allMatch(line -> ENV_ASSIGNMENT.matcher(line).matches());
        if (env && lines.stream().anyMatch(line -> ENV_SYNTAX.matcher(line).find())) {
            warn(
                    context,
                    ConfigText.name(draft.getKey()) + " looks like a .env file but is read as Java properties: quotes,"
                            + " trailing comments and trailing blanks stay in the values, and `export` becomes a key;"
                            + " remove them, or publish the file with --type dotenv");
        }
    }

    /** Warns of content from a Config Server or from Nacos that the Spring endpoint cannot serve as properties. */
    static void unreadableBySpring(Context context, ConfigDraft draft) {
        String entry = ConfigText.name(draft.getKey());
        if (text(draft).contains("{cipher}")
                && valueLines(draft).stream().anyMatch(line -> line.contains("{cipher}"))) {
            warn(
                    context,
                    entry + " has {cipher} values, which Store does not decrypt; give the application its"
                            + " encrypt.key, or publish the decrypted values as a secret");
        }
        if (draft.getType() == ConfigType.CONFIG_TYPE_TEXT
                && PROPERTY_FILE.matcher(entry).matches()) {
            warn(
                    context,
                    entry + " has the type text, so it is not validated and has no keys for Spring or"
                            + " placeholders; state its type in " + ConfigManifest.NAME);
        }
    }

    /** Returns the lines that are not blank, comments or YAML document markers. */
    private static List<String> valueLines(ConfigDraft draft) {
        boolean properties = draft.getType() == ConfigType.CONFIG_TYPE_PROPERTIES;
        boolean ini =
                draft.getType() == ConfigType.CONFIG_TYPE_INI || draft.getGuessedType() == ConfigType.CONFIG_TYPE_INI;
        return text(draft)
                .lines()
                .map(String::stripLeading)
                .filter(line -> !line.isEmpty() && !line.startsWith("#") && !(properties && line.startsWith("!")))
                .filter(line -> !(ini && line.startsWith(";")))
                .filter(line -> !line.strip().equals("---") && !line.strip().equals("..."))
                .toList();
    }

    private static String text(ConfigDraft draft) {
        return FileText.withoutMark(draft.getContent().toStringUtf8());
    }

    private static void warn(Context context, String message) {
        context.err().println("store: warning: " + message);
    }
}
