package dev.store.server.compat.etcd.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.linecorp.armeria.common.HttpData;
import dev.store.server.core.http.JsonErrors;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Converts messages to and from JSON as etcd's gateway does: proto field names, bytes in base64, 64-bit numbers as
 * strings, and default values omitted.
 */
final class JsonMessages {
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private JsonMessages() {}

    static String print(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot write the response as JSON", e);
        }
    }

    /** Like {@link #print}, but in chunks. In one piece, a large response would be in memory three times. */
    static List<HttpData> encode(Message message) {
        ChunkedOutput parts = new ChunkedOutput();
        try (Writer writer = new OutputStreamWriter(parts, StandardCharsets.UTF_8)) {
            PRINTER.appendTo(message, writer);
        } catch (IOException e) {
            throw new IllegalStateException("cannot write the response as JSON", e);
        }
        return parts.done;
    }

    /** Collects the output in chunks of limited length. */
    private static final class ChunkedOutput extends OutputStream {
        private static final int BYTES = 64 << 10;

        private final List<HttpData> done = new ArrayList<>();
        private byte[] part = new byte[1 << 10];
        private int length;

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) {
            int written = 0;
            while (written < count) {
                if (length == part.length) {
                    grow();
                }
                int now = Math.min(count - written, part.length - length);
                System.arraycopy(bytes, from + written, part, length, now);
                length += now;
                written += now;
            }
        }

        private void grow() {
            if (part.length < BYTES) {
                part = Arrays.copyOf(part, 2 * part.length);
            } else {
                finish();
                part = new byte[BYTES];
            }
        }

        private void finish() {
            done.add(HttpData.wrap(part, 0, length));
            length = 0;
        }

        @Override
        public void close() {
            finish();
        }
    }

    /**
     * Parses a body as a sequence of JSON requests. An empty body is one empty request.
     *
     * @throws IllegalArgumentException with a message for the client, if the body is invalid
     */
    static List<Message> parse(PrototypeMarshaller<Message> type, String body) {
        Message prototype = type.getMessagePrototype();
        List<Message> messages = new ArrayList<>();
        try (MappingIterator<JsonNode> values = MAPPER.readerFor(JsonNode.class).readValues(body)) {
            while (values.hasNext()) {
                Message.Builder builder = prototype.newBuilderForType();
                PARSER.merge(values.next().toString(), builder);
                messages.add(builder.build());
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("body: " + e.getMessage(), e);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("body: " + JsonErrors.reason(e) + " (expected: JSON)", e);
        } catch (RuntimeException e) {
            // The iterator wraps parse errors in unchecked exceptions.
            throw new IllegalArgumentException("body: " + cause(e) + " (expected: JSON)", e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return messages.isEmpty() ? List.of(prototype) : messages;
    }

    private static String cause(RuntimeException e) {
        return e.getCause() instanceof JsonProcessingException json ? JsonErrors.reason(json) : e.toString();
    }
}
