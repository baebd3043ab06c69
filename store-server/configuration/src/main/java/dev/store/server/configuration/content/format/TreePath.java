package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import dev.store.server.kernel.json.LenientJson;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;

/**
 * Looks up a value in a tree by JSON pointer ({@code /db/hosts/0}) or by dotted path ({@code db.hosts[0]}). Names can
 * contain dots themselves, as in properties, so the longest matching name wins.
 */
final class TreePath {
    private TreePath() {}

    /** The value at a path; null if there is none. */
    static @Nullable JsonNode find(JsonNode tree, String path) {
        if (path.startsWith("/")) {
            try {
                JsonNode found = tree.at(JsonPointer.compile(path));
                return found.isMissingNode() ? null : found;
            } catch (IllegalArgumentException e) {
                return null;
            }
        }
        return walk(tree, path);
    }

    private static @Nullable JsonNode walk(JsonNode node, String path) {
        if (path.isEmpty()) {
            return node;
        }
        if (path.charAt(0) == '[') {
            int end = path.indexOf(']');
            JsonNode item = end < 0 ? null : item(node, path.substring(1, end));
            return item == null ? null : walk(item, withoutDot(path.substring(end + 1)));
        }
        if (node.isObject()) {
            // Try the longest name first, so that the property "a.b" is found.
            for (int end = path.length(); end > 0; end = path.lastIndexOf('.', end - 1)) {
                JsonNode child = node.get(path.substring(0, end));
                JsonNode found = child == null ? null : walk(child, withoutDot(path.substring(end)));
                if (found != null) {
                    return found;
                }
            }
        }
        int bracket = path.indexOf('[');
        if (bracket > 0 && node.isObject()) {
            JsonNode child = walk(node, path.substring(0, bracket));
            return child == null ? null : walk(child, path.substring(bracket));
        }
        return null;
    }

    private static @Nullable JsonNode item(JsonNode node, String index) {
        try {
            return node.isArray() ? node.get(Integer.parseInt(index)) : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static String withoutDot(String path) {
        return path.startsWith(".") ? path.substring(1) : path;
    }

    /**
     * Converts a value to a string: a scalar as written, anything else as JSON. Returns null if the JSON exceeds
     * {@code maxBytes}.
     */
    static @Nullable String text(JsonNode value, int maxBytes) {
        if (value.isValueNode()) {
            return LenientJson.text(value);
        }
        ByteString json = JsonContent.write(value, maxBytes);
        return json == null ? null : json.toStringUtf8();
    }
}
