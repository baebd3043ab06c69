package dev.store.cli.configuration;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigType;
import dev.store.cli.layouts.FileTree;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What a directory's {@code manifest.json} states for {@code apply}. People edit this file, so most fields are optional,
 * and an unknown field is an error: a mistyped {@code secret} must not publish a password as plain text.
 *
 * @param entries the drafts without content, by file
 * @param schemas the schemas without content, by file
 * @param encodings the stated encodings, by file
 */
record ManifestDeclarations(
        Map<String, ConfigDraft> entries, Map<String, ConfigSchema> schemas, Map<String, Charset> encodings) {
    private static final int MAX_BYTES = 64 << 20;
    private static final List<String> ENTRY_FIELDS = List.of(
            "file",
            "group",
            "name",
            "type",
            "description",
            "labels",
            "secret",
            "encoding",
            "version",
            "sha256",
            "text_type",
            "guessed_type");

    static ManifestDeclarations read(FileTree tree) throws IOException {
        return parse(
                tree.paths().contains(ConfigManifest.NAME)
                        ? tree.text(ConfigManifest.NAME, MAX_BYTES).toStringUtf8()
                        : "{}");
    }

    /** Fails if the manifest above a directory marks one of its files as secret, because that file would become plain text. */
    static void requireNoSecretsAbove(Path directory, Predicate<String> isPlainFile) throws IOException {
        Path real = directory.toRealPath();
        Path above = real.resolveSibling(ConfigManifest.NAME);
        if (!Files.isDirectory(real)
                || !Files.isRegularFile(above)
                || !Files.isReadable(above)
                || Files.size(above) > MAX_BYTES) {
            return;
        }
        Map<String, ConfigDraft> entries;
        try {
            entries = parse(new String(Files.readAllBytes(above), StandardCharsets.UTF_8)).entries;
        } catch (IllegalArgumentException e) {
            // Other tools use this file name too.
            return;
        }
        String prefix = real.getFileName() + "/";
        entries.forEach((file, draft) -> {
            if (draft.getSecret() && file.startsWith(prefix) && isPlainFile.test(file.substring(prefix.length()))) {
                throw FileTree.invalid(
                        file, "is a secret in " + above + " (expected: that directory as the source, with --group)");
            }
        });
    }

    static ManifestDeclarations parse(String text) {
        ManifestDeclarations declared = new ManifestDeclarations(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
        JsonObject root;
        try {
            root = object(JsonParser.parseString(text), List.of("format", "entries", "schemas"));
        } catch (JsonParseException e) {
            String position = String.valueOf(e.getMessage()).replaceAll("(?s).*( at line \\d+ column \\d+).*|.+", "$1");
            throw invalid("syntax error" + position + " (expected: JSON)");
        }
        if (!text(root, "format", "1").equals("1")) {
            throw invalid("written by a newer version of Store (expected: format 1)");
        }
        for (JsonElement entry : array(root, "entries")) {
            declared.addEntry(object(entry, ENTRY_FIELDS));
        }
        for (JsonElement element : array(root, "schemas")) {
            JsonObject schema = object(element, List.of("file", "group", "name"));
            declared.schemas.put(
                    text(schema, "file", ""),
                    ConfigSchema.newBuilder()
                            .setGroup(text(schema, "group", ""))
                            .setName(text(schema, "name", ""))
                            .build());
        }
        return declared;
    }

    /** The key stays empty where the layout decides it. */
    private void addEntry(JsonObject entry) {
        String file = text(entry, "file", "");
        String secret = text(entry, "secret", "false");
        if (!secret.equals("true") && !secret.equals("false")) {
            throw invalid("secret: " + secret + " (expected: true or false)");
        }
        ConfigDraft.Builder draft = ConfigDraft.newBuilder()
                .setKey(ConfigKey.newBuilder()
                        .setGroup(text(entry, "group", ""))
                        .setName(text(entry, "name", "")))
                .setSecret(secret.equals("true"))
                .setKeepType(!entry.has("type"))
                .setKeepLabels(!entry.has("labels"))
                .setKeepDescription(!entry.has("description"))
                .setDescription(text(entry, "description", ""));
        if (entry.has("type")) {
            try {
                draft.setType(ConfigText.type(text(entry, entry.has("text_type") ? "text_type" : "type", "")));
                if (entry.has("guessed_type") && draft.getType() == ConfigType.CONFIG_TYPE_TEXT) {
                    draft.setGuessedType(ConfigText.type(text(entry, "guessed_type", "")))
                            .setKeepType(true);
                }
            } catch (IllegalArgumentException e) {
                throw invalid(String.valueOf(e.getMessage()).replaceFirst("^--", ""));
            }
        }
        if (entry.has("encoding")) {
            encodings.put(file, ConfigManifest.encoding(text(entry, "encoding", "")));
        }
        if (entry.has("labels")) {
            JsonObject labels = object(entry.get("labels"), List.of());
            labels.keySet().forEach(label -> draft.putLabels(label, text(labels, label, "")));
        }
        if (draft.getKey().getGroup().isEmpty() != draft.getKey().getName().isEmpty()) {
            throw invalid("the entry of " + file + " has only a group or only a name (expected: both or neither)");
        }
        if (file.isEmpty()) {
            throw invalid("an entry has no file (expected: the field \"file\")");
        } else if (entries.put(file, draft.build()) != null) {
            throw invalid("lists " + file + " twice (expected: once)");
        }
    }

    /** @param fields the allowed names; empty for any */
    private static JsonObject object(JsonElement element, List<String> fields) {
        if (!element.isJsonObject()) {
            throw invalid("a value of the wrong type (expected: an object"
                    + (fields.isEmpty() ? "" : " with " + String.join(", ", fields)) + ")");
        }
        for (String field : element.getAsJsonObject().keySet()) {
            if (!fields.isEmpty() && !fields.contains(field)) {
                throw invalid("unknown field \"" + field + "\" (expected: " + String.join(", ", fields) + ")");
            }
        }
        return element.getAsJsonObject();
    }

    private static JsonArray array(JsonObject object, String field) {
        JsonElement value = object.has(field) ? object.get(field) : new JsonArray();
        if (!value.isJsonArray()) {
            throw invalid(field + " has the wrong type (expected: an array)");
        }
        return value.getAsJsonArray();
    }

    private static String text(JsonObject object, String field, String absent) {
        JsonElement value = object.get(field);
        if (value != null && !value.isJsonPrimitive()) {
            throw invalid(field + " has the wrong type (expected: a single value)");
        }
        return value == null ? absent : value.getAsString();
    }

    private static IllegalArgumentException invalid(String problem) {
        return FileTree.invalid(ConfigManifest.NAME, problem);
    }
}
