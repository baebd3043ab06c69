package dev.store.server.etcd.json;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.store.server.kernel.http.JsonErrors;
import dev.store.server.kernel.http.ProtoJson;
import dev.store.server.kernel.json.JsonMappers;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectMapper;

/**
 * Converts messages to and from JSON as etcd's gateway does: proto field names, bytes in base64, 64-bit numbers as
 * strings, and default values omitted.
 */
final class JsonMessages {
    static final ProtoJson PRINTER = new ProtoJson(JsonFormat.printer());

    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final ObjectMapper MAPPER = JsonMappers.DEFAULT;

    private JsonMessages() {}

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
                PARSER.merge(MAPPER.writeValueAsString(values.next()), builder);
                messages.add(builder.build());
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("body: " + e.getMessage(), e);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("body: " + JsonErrors.reason(e) + " (expected: JSON)", e);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("body: " + e + " (expected: JSON)", e);
        }
        return messages.isEmpty() ? List.of(prototype) : messages;
    }
}
