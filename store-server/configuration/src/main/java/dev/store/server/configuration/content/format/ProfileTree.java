package dev.store.server.configuration.content.format;

import dev.store.api.Limits;
import dev.store.api.format.ProfileDocuments;
import dev.store.server.configuration.content.rules.WrittenScalar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The tree of YAML with {@linkplain ProfileDocuments profile documents}. Its fields are the values without a profile. It keeps the
 * other documents, because a schema must check them too.
 */
@SuppressWarnings("unchecked") // ObjectNode overrides the generic deepCopy().
public final class ProfileTree extends ObjectNode {
    private static final long serialVersionUID = 1L;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final transient ProfileDocuments documents;

    private ProfileTree(ProfileDocuments documents) {
        super(NODES, fields(documents.values(List.of())));
        this.documents = documents;
    }

    /** Returns null if no document has a condition, or if the documents are too large or cannot be merged. */
    static @Nullable ProfileTree of(List<JsonNode> trees) {
        ArrayNode all = NODES.arrayNode().addAll(trees);
        ProfileDocuments documents =
                JsonContent.fits(all, Limits.CONFIG_TREE_BYTES) ? ProfileDocuments.of(items(all)) : null;
        try {
            return documents == null ? null : new ProfileTree(documents);
        } catch (IllegalStateException _) {
            return null;
        }
    }

    /** The numbers of the documents that have a condition, counted from 1. */
    public IntStream conditionalDocuments() {
        return documents.conditional();
    }

    /**
     * The values if one of the conditional documents is active.
     *
     * @throws IllegalStateException if it cannot be merged with the others
     */
    public JsonNode withDocument(int number) {
        return node(documents.valuesWith(number));
    }

    private static List<@Nullable Object> items(JsonNode array) {
        return array.valueStream().<@Nullable Object>map(ProfileTree::plain).toList();
    }

    /** Numbers and booleans stay nodes, so that they keep their spelling. */
    private static @Nullable Object plain(JsonNode node) {
        if (node.isObject()) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            node.forEachEntry((name, value) -> map.put(name, plain(value)));
            return map;
        }
        if (node.isArray()) {
            return items(node);
        }
        if (node.isString() && !(node instanceof WrittenScalar)) {
            return node.stringValue();
        }
        return node.isNull() ? null : node;
    }

    private static JsonNode node(@Nullable Object value) {
        return switch (value) {
            case null -> NODES.nullNode();
            case JsonNode scalar -> scalar;
            case Map<?, ?> map -> new ObjectNode(NODES, fields(map));
            case List<?> list ->
                NODES.arrayNode().addAll(list.stream().map(ProfileTree::node).toList());
            default -> NODES.stringNode(value.toString());
        };
    }

    private static Map<String, JsonNode> fields(Map<?, ?> map) {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        map.forEach((name, value) -> fields.put(name.toString(), node(value)));
        return fields;
    }
}
