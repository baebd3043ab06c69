package dev.store.cli.configuration;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.store.api.files.PrivateFiles;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigDraft;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ConfigType;
import dev.store.cli.layouts.FileEncoding;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The manifest of an export, which holds the entries' metadata. It is written last, so its presence means that the
 * export is complete.
 */
final class ConfigManifest {
    static final String NAME = "manifest.json";
    static final String PART = NAME + ".part";
    private static final String TEXT_TYPE = "text_type";
    private static final String GUESSED_TYPE = "guessed_type";
    private static final int BYTES_MAX = 64 << 20;

    private final Path directory;
    private final List<String> entries = new ArrayList<>();
    private final List<String> schemas = new ArrayList<>();

    ConfigManifest(Path directory) {
        this.directory = directory;
    }

    void add(String file, ConfigEntry entry) {
        Json json = new Json()
                .object()
                .field("group", entry.getKey().getGroup())
                .field("name", entry.getKey().getName())
                .field("file", file)
                .field("type", ConfigText.type(entry.getType()))
                .field("description", entry.getDescription())
                .field("version", entry.getVersion())
                .field("sha256", entry.getSecret() ? "" : ConfigText.hex(entry.getChecksum()));
        if (entry.getSecret()) {
            json.field("secret", true);
        }
        // Released versions of `import` reject a type that they do not know, and ignore these fields.
        if (ConfigTypes.isTextType(entry.getGuessedType())) {
            json.field(GUESSED_TYPE, ConfigText.type(entry.getGuessedType()));
        } else if (ConfigTypes.isTextType(entry.getTextType())) {
            json.field(TEXT_TYPE, ConfigText.type(entry.getTextType()));
        }
        json.object("labels");
        new TreeMap<>(entry.getLabelsMap()).forEach(json::field);
        entries.add(json.endObject().endObject().take());
    }

    /** Copies an entry from the previous manifest. */
    void keep(JsonObject entry) {
        entries.add(entry.toString());
    }

    void addSchema(String file, ConfigSchema schema) {
        schemas.add(new Json()
                .object()
                .field("group", schema.getGroup())
                .field("name", schema.getName())
                .field("file", file)
                .endObject()
                .take());
    }

    /** Returns the schemas by file name, without content. The map is empty unless an export wrote the manifest. */
    Map<String, ConfigSchema> schemas() throws IOException {
        Path file = directory.resolve(NAME);
        try {
            return exists() && Files.size(file) <= BYTES_MAX
                    ? ManifestDeclarations.parse(Files.readString(file)).schemas()
                    : Map.of();
        } catch (IllegalArgumentException e) {
            return Map.of();
        }
    }

    void write() throws IOException {
        Path part = directory.resolve(PART);
        String text = "{\"format\":1,\"entries\":[" + String.join(",", entries)
                + (schemas.isEmpty() ? "" : "],\"schemas\":[" + String.join(",", schemas)) + "]}\n";
        PrivateFiles.write(part, text.getBytes(StandardCharsets.UTF_8));
        Files.move(part, directory.resolve(NAME), StandardCopyOption.REPLACE_EXISTING);
    }

    boolean exists() {
        return Files.exists(directory.resolve(NAME));
    }

    /** Returns the drafts by file name, without content. The map is empty if there is no manifest. */
    Map<String, ConfigDraft> drafts() throws IOException {
        Map<String, ConfigDraft> drafts = new HashMap<>();
        try {
            for (JsonObject entry : read()) {
                ConfigDraft.Builder draft = ConfigDraft.newBuilder()
                        .setKey(ConfigText.key(text(entry, "group") + "/" + text(entry, "name")))
                        .setType(ConfigText.type(text(entry, entry.has(TEXT_TYPE) ? TEXT_TYPE : "type")))
                        .setDescription(text(entry, "description"))
                        .setSecret(entry.has("secret") && entry.get("secret").getAsBoolean());
                if (entry.has(GUESSED_TYPE) && draft.getType() == ConfigType.CONFIG_TYPE_TEXT) {
                    draft.setGuessedType(ConfigText.type(text(entry, GUESSED_TYPE)));
                }
                JsonObject labels = entry.getAsJsonObject("labels");
                draft.setKeepLabels(labels == null);
                if (labels != null) {
                    labels.entrySet()
                            .forEach(label -> draft.putLabels(
                                    label.getKey(), label.getValue().getAsString()));
                }
                drafts.put(text(entry, "file"), draft.build());
            }
        } catch (JsonParseException | IllegalStateException | NullPointerException | ClassCastException e) {
            throw malformed(e);
        }
        return drafts;
    }

    /** Returns the stated encodings by file name. Call it after {@link #drafts}, which reports a malformed manifest. */
    Map<String, Charset> encodings() throws IOException {
        Map<String, Charset> encodings = new HashMap<>();
        for (JsonObject entry : read()) {
            JsonElement name = entry.get("encoding");
            if (name != null) {
                encodings.put(
                        text(entry, "file"), encoding(name.isJsonPrimitive() ? name.getAsString() : name.toString()));
            }
        }
        return encodings;
    }

    static Charset encoding(String name) {
        return FileEncoding.charset(NAME + ": encoding", name);
    }

    /** Returns the manifest's entries as JSON objects. */
    List<JsonObject> read() throws IOException {
        List<JsonObject> found = new ArrayList<>();
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            return found;
        }
        if (Files.size(file) > BYTES_MAX) {
            throw new IllegalArgumentException(
                    NAME + ": " + Files.size(file) + " bytes (expected: at most " + BYTES_MAX + ")");
        }
        try {
            JsonObject root = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
            for (JsonElement entry : root.getAsJsonArray("entries")) {
                found.add(entry.getAsJsonObject());
            }
        } catch (JsonParseException | IllegalStateException | NullPointerException | ClassCastException e) {
            throw malformed(e);
        }
        return found;
    }

    static String text(JsonObject object, String field) {
        @Nullable JsonElement value = object.get(field);
        if (value == null) {
            throw new JsonParseException("no " + field);
        }
        return value.getAsString();
    }

    private static IllegalArgumentException malformed(RuntimeException e) {
        return new IllegalArgumentException(
                NAME + ": " + e.getMessage() + " (expected: a manifest written by `store config export`)", e);
    }
}
