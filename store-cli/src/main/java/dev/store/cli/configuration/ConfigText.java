package dev.store.cli.configuration;

import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigOutcome;
import dev.store.api.v1.ConfigType;
import dev.store.cli.command.CallCommand;
import dev.store.cli.command.Context;
import dev.store.cli.print.Json;
import dev.store.cli.print.Origin;
import dev.store.cli.print.Text;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Parses entry names and types, and formats versions and diffs, for {@code store config}. */
public final class ConfigText {
    private static final String RED = "\u001b[31m";
    private static final String GREEN = "\u001b[32m";
    private static final String CYAN = "\u001b[36m";
    private static final String BOLD = "\u001b[1m";
    private static final String PLAIN = "\u001b[0m";

    private ConfigText() {}

    /** Parses {@code GROUP/NAME}. */
    static ConfigKey key(String entry) {
        int slash = entry.indexOf('/');
        if (slash <= 0 || slash == entry.length() - 1 || entry.indexOf('/', slash + 1) >= 0) {
            throw new IllegalArgumentException("ENTRY: \"" + entry + "\" (expected: GROUP/NAME)");
        }
        return ConfigKey.newBuilder()
                .setGroup(entry.substring(0, slash))
                .setName(entry.substring(slash + 1))
                .build();
    }

    /** Writes an entry's group and name into the current JSON object. */
    static Json key(Json json, ConfigKey key) {
        return json.field("group", key.getGroup()).field("name", key.getName());
    }

    static String name(ConfigKey key) {
        return key.getGroup() + "/" + key.getName();
    }

    static String type(ConfigType type) {
        return type.name().substring("CONFIG_TYPE_".length()).toLowerCase(Locale.ROOT);
    }

    static ConfigType type(String name) {
        ConfigType type = switch (name.toLowerCase(Locale.ROOT)) {
            case "ini" -> ConfigType.CONFIG_TYPE_INI;
            case "dotenv", "env" -> ConfigType.CONFIG_TYPE_DOTENV;
            default -> name.indexOf('.') < 0 ? typeOf(name) : null;
        };
        if (type != null) {
            return type;
        }
        throw new IllegalArgumentException(
                "--type: \"" + name + "\" (expected: text, json, yaml, properties, toml, xml, ini or dotenv)");
    }

    /**
     * Gives a draft the format that the first of these file or entry names implies. INI and dotenv come last and are only
     * guesses, because such files used to be published as text.
     */
    static ConfigDraft.Builder typeFromNames(ConfigDraft.Builder draft, String... names) {
        for (String name : names) {
            ConfigType type = typeOf(name);
            if (type != null) {
                return draft.setType(type);
            }
        }
        Arrays.stream(names)
                .map(ConfigTypes::guess)
                .filter(ConfigTypes::isTextType)
                .findFirst()
                .ifPresent(draft::setGuessedType);
        return draft;
    }

    /** Returns the type that a file's extension implies, or null if it implies none or only {@linkplain #typeFromNames suggests} one. */
    public static @Nullable ConfigType typeOf(String file) {
        String suffix = file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        return switch (suffix) {
            case "json" -> ConfigType.CONFIG_TYPE_JSON;
            case "yaml", "yml" -> ConfigType.CONFIG_TYPE_YAML;
            case "properties" -> ConfigType.CONFIG_TYPE_PROPERTIES;
            case "toml" -> ConfigType.CONFIG_TYPE_TOML;
            case "xml" -> ConfigType.CONFIG_TYPE_XML;
            case "txt", "text" -> ConfigType.CONFIG_TYPE_TEXT;
            default -> null;
        };
    }

    /** Formats the self-declared author of a version together with the authenticated principal. */
    public static String authorAndPrincipal(ConfigEntry entry) {
        String principal = RequestText.person(origin(entry).principal(), entry.getPrincipalName());
        return entry.getAuthor().isEmpty() ? principal : entry.getAuthor() + " (" + principal + ")";
    }

    static Origin origin(ConfigEntry entry) {
        if (entry.hasOrigin()) {
            return Origin.of(entry.getOrigin().getPrincipal(), "", entry.getFromInterface());
        }
        return Origin.of(entry.getPrincipal(), entry.getFromAddress(), entry.getFromInterface());
    }

    /** The size of a version's content, which is withheld for a secret one. */
    static String size(ConfigEntry entry) {
        return entry.getMasked() ? "secret" : Text.bytes(entry.getSizeBytes());
    }

    static String cause(ConfigEntry entry) {
        String cause =
                entry.getCause().name().substring("CONFIG_CAUSE_".length()).toLowerCase(Locale.ROOT);
        if (entry.hasOrigin() && entry.getOrigin().getVersion() != 0) {
            return cause + " from " + entry.getOrigin().getRegion() + " "
                    + entry.getOrigin().getVersion();
        }
        return entry.getFromVersion() == 0 ? cause : cause + " to " + entry.getFromVersion();
    }

    static String labels(Map<String, String> labels) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(labels)
                .forEach((name, value) -> text.append(text.isEmpty() ? "" : ",")
                        .append(name)
                        .append('=')
                        .append(value));
        return text.toString();
    }

    /** Escapes control characters if standard output is a terminal. */
    public static String escapeForTerminal(Context context, String text) {
        return context.terminal().out() ? Text.escapeControls(text) : text;
    }

    /** Prints a unified diff, in colour on a terminal. */
    public static void printDiff(Context context, String unified) throws IOException {
        if (!context.terminal().colours()) {
            context.print(escapeForTerminal(context, unified));
            return;
        }
        for (String line : escapeForTerminal(context, unified).split("\n", -1)) {
            if (!line.isEmpty()) {
                context.println(colour(line) + line + PLAIN);
            }
        }
    }

    private static String colour(String line) {
        if (line.startsWith("+++") || line.startsWith("---")) {
            return BOLD;
        }
        return switch (line.charAt(0)) {
            case '+' -> GREEN;
            case '-' -> RED;
            case '@' -> CYAN;
            default -> "";
        };
    }

    /** Writes a version, without its content, into the current JSON object. */
    public static Json fields(Json json, ConfigEntry entry) {
        return fields(json, entry, false);
    }

    /** Writes a version into the current JSON object. */
    static Json fields(Json json, ConfigEntry entry, boolean withContent) {
        key(json, entry.getKey()).field("version", entry.getVersion()).field("type", type(ConfigTypes.of(entry)));
        if (withContent) {
            json.bytes("content", entry.getContent());
        }
        json.object("labels");
        new TreeMap<>(entry.getLabelsMap()).forEach(json::field);
        Origin origin = origin(entry);
        json.endObject()
                .field("description", entry.getDescription())
                .field("size_bytes", entry.getSizeBytes())
                .field("sha256", hex(entry.getChecksum()))
                .field(
                        "cause",
                        entry.getCause()
                                .name()
                                .substring("CONFIG_CAUSE_".length())
                                .toLowerCase(Locale.ROOT))
                .field("from_version", entry.getFromVersion())
                .field("principal", origin.principal())
                .field("author", entry.getAuthor())
                .field("comment", entry.getComment());
        RequestText.review(json, entry.getReview());
        return origin.fields(json)
                .field("published_at_ms", entry.getPublishedAtMs())
                .field("revision", entry.getRevision())
                .field("gray", entry.getGray())
                .field("secret", entry.getSecret())
                .field("deleted", entry.getDeleted());
    }

    static String hex(com.google.protobuf.ByteString bytes) {
        return java.util.HexFormat.of().formatHex(bytes.toByteArray());
    }

    /** Prints the result of a publish, rollback or delete request. */
    static void printOutcomes(CallCommand command, long revision, List<ConfigOutcome> outcomes, boolean dryRun)
            throws IOException {
        if (command.json()) {
            Json json = new Json()
                    .object()
                    .field("revision", revision)
                    .field("dry_run", dryRun)
                    .array("entries");
            for (ConfigOutcome outcome : outcomes) {
                json.object()
                        .field("group", outcome.getKey().getGroup())
                        .field("name", outcome.getKey().getName())
                        .field("version", outcome.getVersion())
                        .field("previous_version", outcome.getPreviousVersion())
                        .field("changed", outcome.getChanged());
                if (dryRun) {
                    json.field("diff", outcome.getDiff());
                }
                json.endObject();
            }
            command.context.println(json.endArray().endObject().take());
            return;
        }
        for (ConfigOutcome outcome : outcomes) {
            String name = name(outcome.getKey());
            if (!outcome.getChanged()) {
                command.context.println(name + " unchanged, version " + outcome.getVersion());
            } else if (dryRun) {
                command.context.println(name + " would become version " + outcome.getVersion());
                printDiff(command.context, outcome.getDiff());
            } else {
                command.context.println(name + " version " + outcome.getVersion() + ", revision " + revision);
            }
        }
    }
}
