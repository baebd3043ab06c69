package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigType;
import dev.store.server.configuration.model.names.ConfigRequests;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Parses Java properties into a flat JSON object of strings. */
public final class PropertiesContent {
    private PropertiesContent() {}

    static JsonNode parse(String text) throws ContentParser.Malformed {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw badEscape(text);
        } catch (IOException e) {
            throw new IllegalStateException("reading from a string failed", e);
        }
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        TreeSize size = new TreeSize();
        for (String name : new TreeSet<>(properties.stringPropertyNames())) {
            size.add();
            object.put(name, properties.getProperty(name));
        }
        return object;
    }

    /** Describes the first repeated key of valid content. Java accepts it, so it is no error, but one of the values is lost. */
    public static Optional<String> repeatedKey(ConfigType type, ByteString content) {
        if (type != ConfigType.CONFIG_TYPE_PROPERTIES) {
            return Optional.empty();
        }
        Set<Object> seen = new HashSet<>();
        List<String> repeated = new ArrayList<>();
        Properties keys = new Properties() {
            private static final long serialVersionUID = 1;

            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                if (repeated.isEmpty() && !seen.add(key)) {
                    repeated.add(key.toString());
                }
                return null;
            }
        };
        try {
            keys.load(new StringReader(content.toStringUtf8()));
        } catch (IOException e) {
            throw new IllegalStateException("reading from a string failed", e);
        }
        return repeated.stream()
                .findFirst()
                .map(key -> "the key \"" + ConfigRequests.sanitize(key) + "\" is repeated; only its last value counts");
    }

    /** Locates the only possible syntax error in this format: {@code \\u} without four hexadecimal digits. */
    private static ContentParser.Malformed badEscape(String text) {
        int line = 1;
        int column = 1;
        for (int i = 0; i < text.length(); i++, column++) {
            char c = text.charAt(i);
            if (c == '\n') {
                line++;
                column = 0;
            } else if (c == '\\') {
                if (text.startsWith("u", i + 1) && !fourDigits(text, i + 2)) {
                    return new ContentParser.Malformed("\\u without four hexadecimal digits", line, column);
                }
                if (i + 1 < text.length() && text.charAt(i + 1) != '\n') {
                    i++;
                    column++;
                }
            }
        }
        return new ContentParser.Malformed("\\u without four hexadecimal digits", 0, 0);
    }

    private static boolean fourDigits(String text, int from) {
        for (int i = from; i < from + 4; i++) {
            if (i >= text.length() || Character.digit(text.charAt(i), 16) < 0) {
                return false;
            }
        }
        return true;
    }
}
