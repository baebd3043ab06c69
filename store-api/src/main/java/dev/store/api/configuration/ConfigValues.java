package dev.store.api.configuration;

import com.google.protobuf.ByteString;
import dev.store.api.Internal;
import dev.store.api.format.Assignments;
import dev.store.api.format.ConfigTypes;
import dev.store.api.format.JsonComments;
import dev.store.api.format.ProfileDocuments;
import dev.store.api.format.SyntaxException;
import dev.store.api.text.FileText;
import dev.store.api.text.ListText;
import dev.store.api.text.TimeText;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to structured content. Keys are paths such as {@code db.hosts[0].name}. Names that contain dots, as in
 * properties, are found too. Immutable.
 */
public final class ConfigValues {
    /** The values of an entry that does not exist. */
    static final ConfigValues NONE = new ConfigValues(null, "null");

    private final @Nullable Object root;
    private final String json;
    private volatile @Nullable Object written;

    private ConfigValues(@Nullable Object root, String json) {
        this.root = root;
        this.json = json;
    }

    private static ConfigValues json(ByteString json) {
        String text = JsonComments.blank(text(json));
        return new ConfigValues(JsonParser.parse(text), text);
    }

    /** The text without the byte-order mark that some editors begin files with. */
    private static String text(ByteString content) {
        return FileText.withoutMark(content.toStringUtf8());
    }

    static ConfigValues of(ConfigEntry entry) {
        if (!entry.getJson().isEmpty()) {
            return json(entry.getJson());
        }
        List<ConfigValues> documents = entry.getJsonDocuments().isEmpty() ? List.of() : documents(entry);
        if (documents.size() == 1) {
            return documents.get(0); // A final "---" starts an empty document.
        }
        if (documents.size() > 1) {
            return withoutProfile(entry, documents);
        }
        if (entry.getType() == ConfigType.CONFIG_TYPE_JSON) {
            return json(entry.getContent());
        }
        if (entry.getType() == ConfigType.CONFIG_TYPE_PROPERTIES) {
            return new ConfigValues(properties(text(entry.getContent())), "");
        }
        if (ConfigTypes.isTextType(entry.getTextType())) {
            return assignments(entry);
        }
        throw new IllegalStateException("content of " + ConfigName.of(entry.getKey()) + " is "
                + ConfigFormat.of(entry.getType()).name().toLowerCase(Locale.ROOT)
                + " (expected: json, properties, ini or dotenv, or yaml or toml from a subscription or structured())");
    }

    private static ConfigValues withoutProfile(ConfigEntry entry, List<ConfigValues> documents) {
        ProfileDocuments typed =
                ProfileDocuments.of(documents.stream().map(ConfigValues::tree).toList());
        ProfileDocuments written = ProfileDocuments.of(
                documents.stream().map(ConfigValues::written).toList());
        if (typed == null || written == null) {
            throw new IllegalStateException("content of " + ConfigName.of(entry.getKey()) + " has " + documents.size()
                    + " documents (expected: one, or Spring profile documents); use documents()");
        }
        ConfigValues values = new ConfigValues(typed.values(List.of()), documents.getFirst().json);
        values.written = written.values(List.of());
        return values;
    }

    /** The documents of an entry that are not empty. Only YAML can have more than one. */
    static List<ConfigValues> documents(ConfigEntry entry) {
        if (entry.getJsonDocuments().isEmpty()) {
            ConfigValues only = of(entry);
            return only.root == null ? List.of() : List.of(only);
        }
        ConfigValues all = json(entry.getJsonDocuments());
        List<ConfigValues> documents = new ArrayList<>();
        for (int i = 0; all.root instanceof List<?> roots && i < roots.size(); i++) {
            if (roots.get(i) != null) {
                ConfigValues document = new ConfigValues(roots.get(i), all.json);
                document.written = walk(all.written(), "[" + i + "]");
                documents.add(document);
            }
        }
        return List.copyOf(documents);
    }

    private static ConfigValues assignments(ConfigEntry entry) {
        try {
            return new ConfigValues(
                    Assignments.parse(entry.getTextType(), text(entry.getContent()))
                            .tree(),
                    "");
        } catch (SyntaxException e) {
            throw new IllegalStateException(
                    "content of " + ConfigName.of(entry.getKey()) + ", line " + e.line() + ": " + e.getMessage(), e);
        }
    }

    private static Map<String, Object> properties(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new IllegalStateException("a string cannot be read", e);
        }
        Map<String, Object> map = new LinkedHashMap<>();
        new TreeSet<>(properties.stringPropertyNames()).forEach(name -> map.put(name, properties.getProperty(name)));
        return map;
    }

    /** The whole content: maps, lists, strings, longs, doubles, big integers, booleans and null. */
    public @Nullable Object tree() {
        return root;
    }

    /** The value of a key, in the types of {@link #tree}; empty if there is none, or it is null. */
    public Optional<Object> find(String key) {
        return Optional.ofNullable(walk(root, key));
    }

    /** Finds a key in any tree of maps and lists. */
    @Internal
    public static Optional<Object> find(@Nullable Object tree, String key) {
        return Optional.ofNullable(walk(tree, key));
    }

    /** Like {@link #find(String)}, but decimals are strings, exactly as they were written. The empty key finds everything. */
    @Internal
    public Optional<Object> findWritten(String key) {
        return Optional.ofNullable(walk(json.isEmpty() ? root : written(), key));
    }

    /** A scalar as a string, with a number exactly as it was written; empty if the key is missing. */
    public Optional<String> string(String key) {
        return find(key).map(value -> {
            if (value instanceof Map || value instanceof List) {
                throw wrong(key, value, "a single value");
            }
            return value instanceof Double ? String.valueOf(walk(written(), key)) : String.valueOf(value);
        });
    }

    /** The tree with decimals as strings, parsed lazily. A double would turn a version such as 1.10 into 1.1. */
    private @Nullable Object written() {
        Object known = written;
        if (known == null) {
            known = JsonParser.parseWritten(json);
            written = known;
        }
        return known;
    }

    /** A scalar as a string, or the default if the key is missing. */
    public String string(String key, String otherwise) {
        return string(key).orElse(otherwise);
    }

    /** An integer, which may be written as a string, or the default if the key is missing. */
    public long integer(String key, long otherwise) {
        return string(key)
                .map(text -> {
                    try {
                        return Long.parseLong(text.trim());
                    } catch (NumberFormatException e) {
                        throw wrong(key, text, "a whole number");
                    }
                })
                .orElse(otherwise);
    }

    /** A number, which may be written as a string, or the default if the key is missing. */
    public double number(String key, double otherwise) {
        return string(key)
                .map(text -> {
                    try {
                        return Double.parseDouble(text.trim());
                    } catch (NumberFormatException e) {
                        throw wrong(key, text, "a number");
                    }
                })
                .orElse(otherwise);
    }

    /** A boolean, or the default if the key is missing. */
    public boolean bool(String key, boolean otherwise) {
        return string(key)
                .map(text -> switch (text.trim().toLowerCase(Locale.ROOT)) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> throw wrong(key, text, "true or false");
                })
                .orElse(otherwise);
    }

    /**
     * A duration with a unit, such as {@code 250ms}, {@code 1h30m} or ISO 8601, or the default if the key is missing.
     */
    public Duration duration(String key, Duration otherwise) {
        return string(key).map(text -> duration(key, text.trim())).orElse(otherwise);
    }

    private static Duration duration(String key, String text) {
        Duration duration = TimeText.parse(text);
        if (duration == null) {
            throw wrong(key, text, TimeText.EXPECTED);
        }
        return duration;
    }

    /** The elements of a list, or of a comma-separated string; empty if the key is missing. */
    public List<String> list(String key) {
        Object value = walk(root, key);
        List<String> texts = new ArrayList<>();
        if (value instanceof List<?> items) {
            items.forEach(item -> texts.add(String.valueOf(item)));
        } else if (value instanceof Map) {
            throw wrong(key, value, "a list");
        } else if (value != null) {
            texts.addAll(ListText.texts(String.valueOf(value)));
        }
        return List.copyOf(texts);
    }

    private static IllegalArgumentException wrong(String key, Object value, String expected) {
        String text = String.valueOf(value);
        String shown = text.length() > 100 ? text.substring(0, 100) + "…" : text;
        return new IllegalArgumentException(key + ": \"" + shown + "\" (expected: " + expected + ")");
    }

    private static @Nullable Object walk(@Nullable Object node, String path) {
        if (path.isEmpty()) {
            return node;
        }
        if (path.charAt(0) == '[') {
            int end = path.indexOf(']');
            return end < 0 ? null : walk(item(node, path.substring(1, end)), withoutDot(path.substring(end + 1)));
        }
        if (!(node instanceof Map<?, ?> map)) {
            return null;
        }
        // Try the longest name first, so that a property named "a.b" is found.
        for (int end = path.length(); end > 0; end = path.lastIndexOf('.', end - 1)) {
            Object child = map.get(path.substring(0, end));
            Object found = child == null ? null : walk(child, withoutDot(path.substring(end)));
            if (found != null) {
                return found;
            }
        }
        int bracket = path.indexOf('[');
        return bracket > 0 ? walk(walk(node, path.substring(0, bracket)), path.substring(bracket)) : null;
    }

    private static @Nullable Object item(@Nullable Object node, String index) {
        try {
            int at = Integer.parseInt(index);
            return node instanceof List<?> list && at >= 0 && at < list.size() ? list.get(at) : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static String withoutDot(String path) {
        return path.startsWith(".") ? path.substring(1) : path;
    }
}
