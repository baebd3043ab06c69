package dev.store.server.kernel.http;

import com.google.common.collect.AbstractIterator;
import com.linecorp.armeria.common.HttpData;
import dev.store.server.kernel.json.JsonMappers;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.node.POJONode;

/**
 * Serializes a JSON tree in chunks, each when it is asked for. The tree may contain {@linkplain #array lazy arrays} and
 * {@linkplain #object objects}, so neither the text nor the tree of a long list is ever in memory as a whole.
 */
public final class JsonChunks extends AbstractIterator<HttpData> {
    private static final ObjectMapper MAPPER = JsonMappers.DEFAULT;

    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private final JsonGenerator json;

    /** The unwritten elements or fields of the open arrays and objects, the innermost first. The last one holds the root. */
    private final Deque<Iterator<?>> open = new ArrayDeque<>();

    private record LazyArray(Iterable<? extends JsonNode> elements) {}

    private record LazyObject(Iterable<Map.Entry<String, JsonNode>> fields) {}

    public JsonChunks(JsonNode root, boolean pretty) {
        json = (pretty ? MAPPER.writerWithDefaultPrettyPrinter() : MAPPER.writer()).createGenerator(text);
        open.push(List.of(root).iterator());
    }

    /** An array whose elements are built while it is written. */
    public static JsonNode array(Iterable<? extends JsonNode> elements) {
        return new POJONode(new LazyArray(elements));
    }

    /** An object whose fields are built while it is written. */
    public static JsonNode object(Iterable<Map.Entry<String, JsonNode>> fields) {
        return new POJONode(new LazyObject(fields));
    }

    /** The elements of a lazy array; null for any other node. */
    public static @Nullable Iterable<? extends JsonNode> lazyElements(JsonNode node) {
        return node instanceof POJONode holder && holder.getPojo() instanceof LazyArray lazy ? lazy.elements : null;
    }

    @Override
    protected @Nullable HttpData computeNext() {
        while (!open.isEmpty() && text.size() < LargeHttpResponses.BYTES) {
            step();
        }
        byte[] chunk = text.toByteArray();
        text.reset();
        return chunk.length == 0 ? endOfData() : HttpData.wrap(chunk);
    }

    private void step() {
        if (open.element().hasNext()) {
            Object next = open.element().next();
            if (next instanceof Map.Entry<?, ?> field) {
                json.writeName((String) field.getKey());
                next = field.getValue();
            }
            begin((JsonNode) next);
            return;
        }
        open.pop();
        if (open.isEmpty()) {
            json.close();
        } else if (json.streamWriteContext().inArray()) {
            json.writeEndArray();
        } else {
            json.writeEndObject();
        }
    }

    private void begin(JsonNode value) {
        Iterable<? extends JsonNode> elements = value.isArray() ? value : lazyElements(value);
        if (elements != null) {
            json.writeStartArray();
            open.push(elements.iterator());
        } else if (value.isObject()) {
            json.writeStartObject();
            open.push(value.properties().iterator());
        } else if (value instanceof POJONode holder && holder.getPojo() instanceof LazyObject lazy) {
            json.writeStartObject();
            open.push(lazy.fields.iterator());
        } else {
            value.serialize(json, (SerializationContext) json.objectWriteContext());
        }
    }
}
