package dev.store.cli.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.ConfigDraft;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.command.Context;
import dev.store.cli.command.Input;
import dev.store.cli.command.NamedValues;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that give the content and metadata of a new version. */
final class ConfigDraftOptions {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            order = 1,
            description = "Read the content from a file; - for standard input.")
    @Nullable
    String file;

    @Option(
            names = {"-t", "--type"},
            paramLabel = "TYPE",
            order = 2,
            description = {
                "Format: text, json, yaml, properties, toml, xml, ini or dotenv. Default: the format of the newest"
                        + " version, else",
                "the one that the file extension implies, else text."
            })
    @Nullable
    String type;

    @Option(
            names = {"-l", "--label"},
            parameterConsumer = NamedValues.class,
            paramLabel = "NAME=VALUE",
            order = 3,
            description = "Label; may be repeated. Replaces all existing labels.")
    Map<String, String> labels = new LinkedHashMap<>();

    @Option(names = "--description", paramLabel = "TEXT", order = 4, description = "Description of the entry.")
    @Nullable
    String description;

    @Option(
            names = "--expect",
            paramLabel = "VERSION",
            order = 5,
            description = "Publish only if this is the newest version; 0 means that the entry must not exist.")
    @Nullable
    String expect;

    @Option(
            names = "--secret",
            order = 5,
            description =
                    "Store the entry encrypted, now and in all later versions. Reading it needs the action reveal.")
    boolean secret;

    @Mixin
    final EncodingOption encoding = new EncodingOption();

    /** Builds the draft, with the content from the argument, the file or standard input. */
    ConfigDraft draft(Context context, String entry, @Nullable String content) throws IOException {
        if (content != null && file != null) {
            throw new IllegalArgumentException("CONTENT and --file (expected: one of them)");
        }
        if (content == null && file == null) {
            throw new IllegalArgumentException(
                    "content: missing (expected: CONTENT, --file FILE, or - for standard input)");
        }
        String from = file != null ? file : "-".equals(content) ? "-" : null;
        if (from == null && encoding.name != null) {
            throw new IllegalArgumentException(
                    "CONTENT and --encoding (expected: --file FILE, or - for standard input)");
        }
        ByteString bytes = from == null ? ByteString.copyFromUtf8(String.valueOf(content)) : read(context, from);
        ConfigDraft draft = draft(entry, bytes, from);
        ContentWarnings.envAsProperties(context, draft, from);
        return draft;
    }

    private ByteString read(Context context, String path) throws IOException {
        return encoding.ofFile()
                .toUtf8(
                        path.equals("-") ? "standard input" : path,
                        Input.file(context, path, Limits.CONFIG_CONTENT_BYTES),
                        Limits.CONFIG_CONTENT_BYTES);
    }

    private ConfigDraft draft(String entry, ByteString bytes, @Nullable String from) {
        ConfigDraft.Builder draft = ConfigDraft.newBuilder()
                .setKey(ConfigText.key(entry))
                .setContent(bytes)
                .setSecret(secret);
        if (type != null) {
            draft.setType(ConfigText.type(type));
        } else {
            ConfigText.typeFromNames(draft, from == null ? entry : from, entry);
        }
        draft.putAllLabels(labels).setDescription(description == null ? "" : description);
        // Metadata that the user does not specify keeps its current value.
        draft.setKeepMetadata(type == null && labels.isEmpty() && description == null)
                .setKeepType(type == null)
                .setKeepLabels(labels.isEmpty())
                .setKeepDescription(description == null);
        return draft.build();
    }

    /** Adds the version of {@code --expect}, which may be abbreviated. */
    ConfigDraft.Builder expecting(ConfigDraft draft, BlockingClient client, String namespace) {
        return expect == null
                ? draft.toBuilder()
                : draft.toBuilder()
                        .setExpectedVersion(
                                ShortNumbers.version(client, namespace, ConfigText.name(draft.getKey()), expect));
    }
}
