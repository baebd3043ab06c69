package dev.store.server.configuration.content.format;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.server.kernel.http.JsonErrors;
import dev.store.server.kernel.json.JsonMappers;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Parses and writes strict JSON within the content limits. */
public final class JsonContent {
    static final StreamReadConstraints CONSTRAINTS = JsonMappers.limits()
            .maxNestingDepth(Limits.CONFIG_CONTENT_DEPTH)
            .maxStringLength(Limits.CONFIG_CONTENT_BYTES)
            .maxNumberLength(VerbatimDecimal.MAX_DIGITS)
            .build();

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    static final JsonMapper MAPPER = JsonMappers.mapper(CONSTRAINTS.rebuild())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            .build();

    private JsonContent() {}

    public static JsonNode parse(String text) throws ContentParser.Malformed {
        TreeSize size = new TreeSize();
        try (JsonParser parser = MAPPER.createParser(text)) {
            if (parser.nextToken() == null) {
                throw new ContentParser.Malformed("empty", 1, 1);
            }
            JsonNode tree = value(parser, size, 0);
            if (parser.nextToken() != null) {
                TokenStreamLocation at = parser.currentTokenLocation();
                throw new ContentParser.Malformed("more than one value", at.getLineNr(), at.getColumnNr());
            }
            return tree;
        } catch (JacksonException e) {
            throw malformed(e);
        }
    }

    /** Builds the tree by hand, because Jackson's trees lose the original spelling of numbers. */
    private static JsonNode value(JsonParser parser, TreeSize size, int depth) throws ContentParser.Malformed {
        size.add();
        TreeSize.depth(depth);
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = NODES.objectNode();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = parser.currentName();
                    parser.nextToken();
                    object.set(name, value(parser, size, depth + 1));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(parser, size, depth + 1));
                }
                yield array;
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> VerbatimDecimal.of(parser.getString());
            case VALUE_TRUE -> NODES.booleanNode(true);
            case VALUE_FALSE -> NODES.booleanNode(false);
            case VALUE_NULL -> NODES.nullNode();
            default -> NODES.stringNode(parser.getString());
        };
    }

    /**
     * Serializes a tree; null if the JSON would exceed {@code maxBytes}. YAML aliases can expand small content into a
     * large tree.
     */
    static @Nullable ByteString write(JsonNode tree, int maxBytes) {
        ByteString.Output written = ByteString.newOutput();
        return writes(tree, written, maxBytes) ? written.toByteString() : null;
    }

    /** Whether the tree's JSON has at most {@code maxBytes}. */
    static boolean fits(JsonNode tree, int maxBytes) {
        return writes(tree, OutputStream.nullOutputStream(), maxBytes);
    }

    private static boolean writes(JsonNode tree, OutputStream target, int maxBytes) {
        try {
            MAPPER.writeValue(new Bounded(target, maxBytes), tree);
            return true;
        } catch (JacksonIOException e) {
            if (e.getCause() instanceof TooLong) {
                return false;
            }
            throw e;
        }
    }

    private static final class TooLong extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /** A stream that fails as soon as the byte limit is exceeded. */
    private static final class Bounded extends FilterOutputStream {
        private int left;

        Bounded(OutputStream target, int maxBytes) {
            super(target);
            left = maxBytes;
        }

        @Override
        public void write(int b) throws IOException {
            take(1);
            out.write(b);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            take(length);
            out.write(bytes, from, length);
        }

        private void take(int bytes) throws IOException {
            if (bytes > left) {
                throw new TooLong();
            }
            left -= bytes;
        }
    }

    static ContentParser.Malformed malformed(JacksonException e) {
        TokenStreamLocation at = e.getLocation();
        String reason = JsonErrors.reason(e);
        return at == null
                ? new ContentParser.Malformed(reason, 0, 0)
                : new ContentParser.Malformed(reason, Math.max(0, at.getLineNr()), Math.max(0, at.getColumnNr()));
    }
}
