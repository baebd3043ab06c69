package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.server.configuration.content.rules.WrittenScalar;
import dev.store.server.configuration.model.names.ConfigRequests;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts a YAML document to a JSON tree. Aliases are expanded and count towards the limits. Application tags such as
 * {@code !Ref} are ignored.
 */
final class YamlTree {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private static final Set<Tag> VALUES = Set.of(Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.NULL);
    private static final Pattern BLANKS = Pattern.compile("\\s+");

    private static final int SHORT_SCALAR_CHARS = 32;

    private final TreeSize size = new TreeSize();

    /** A long scalar is converted once, however many aliases lead to it. */
    private final IdentityHashMap<ScalarNode, JsonNode> longScalars = new IdentityHashMap<>();

    private final boolean asWritten;
    private int keyBytes;

    /** Creates a converter, whose limits apply to all of its documents together. */
    YamlTree(boolean asWritten) {
        this.asWritten = asWritten;
    }

    JsonNode of(Node document) throws ContentParser.Malformed {
        return node(document, 0);
    }

    private JsonNode node(Node node, int depth) throws ContentParser.Malformed {
        size.add();
        // The depth limit also stops a recursive structure.
        TreeSize.depth(depth);
        if (node instanceof MappingNode mapping) {
            return object(mapping, depth);
        }
        if (node instanceof SequenceNode sequence) {
            ArrayNode array = NODES.arrayNode();
            for (Node item : sequence.getValue()) {
                array.add(node(item, depth + 1));
            }
            return array;
        }
        ScalarNode scalar = (ScalarNode) node;
        JsonNode value = scalar.getValue().length() <= SHORT_SCALAR_CHARS
                ? scalar(scalar)
                : longScalars.computeIfAbsent(scalar, YamlTree::scalar);
        return asWritten && (value.isNumber() || value.isBoolean())
                ? new WrittenScalar(scalar.getValue(), value)
                : value;
    }

    private static JsonNode scalar(ScalarNode node) {
        String text = node.getValue();
        Tag tag = node.getTag();
        if (tag.equals(Tag.BINARY)) {
            return NODES.stringNode(BLANKS.matcher(text).replaceAll(""));
        }
        // A quoted scalar is a string unless it has another explicit tag.
        return tag.equals(Tag.STR) || (!node.isPlain() && !VALUES.contains(tag))
                ? NODES.stringNode(text)
                : YamlScalars.plain(text);
    }

    private ObjectNode object(MappingNode mapping, int depth) throws ContentParser.Malformed {
        ObjectNode object = NODES.objectNode();
        Set<String> names = new HashSet<>();
        for (NodeTuple pair : mapping.getValue()) {
            String name = name(pair.getKeyNode(), depth + 1);
            if (!names.add(name)) {
                throw duplicateKey(name, pair.getKeyNode());
            }
            object.set(name, node(pair.getValueNode(), depth + 1));
        }
        return object;
    }

    /** JSON names are strings, so a key that is a collection is converted to its JSON text. */
    private String name(Node key, int depth) throws ContentParser.Malformed {
        if (key instanceof ScalarNode scalar) {
            size.add();
            return scalar.getValue();
        }
        @Nullable ByteString json = JsonContent.write(node(key, depth), Limits.CONFIG_CONTENT_BYTES - keyBytes);
        if (json == null) {
            throw malformed("keys that are collections take more than " + Limits.CONFIG_CONTENT_BYTES + " bytes", key);
        }
        keyBytes += json.size();
        return json.toStringUtf8();
    }

    private static ContentParser.Malformed duplicateKey(String name, Node at) {
        return malformed("\"" + ConfigRequests.abbreviate(name) + "\" is a duplicate key", at);
    }

    private static ContentParser.Malformed malformed(String reason, Node at) {
        Mark mark = at.getStartMark().orElse(null);
        return mark == null
                ? new ContentParser.Malformed(reason, 0, 0)
                : new ContentParser.Malformed(reason, mark.getLine() + 1, mark.getColumn() + 1);
    }
}
