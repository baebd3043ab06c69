package dev.store.server.keys.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonGenerator;

/**
 * Writes the non-sensitive fields of a request into an audit line: numbers, booleans, and names such as keys, users and
 * services. String and bytes fields must be on an allowlist, so that a field added later cannot leak a value, a
 * password or a token.
 */
final class RequestNames {
    private static final int MAX_CHARACTERS = 512;
    private static final int MAX_ITEMS = 100;
    private static final int MAX_DEPTH = 8;

    /** The string and bytes fields that are written. */
    private static final Set<String> NAMES = Set.of(
            "namespace",
            "key",
            "prefix",
            "start",
            "end",
            "range_end",
            "name",
            "user",
            "role",
            "roles",
            "add_roles",
            "remove_roles",
            "service",
            "node",
            "id",
            "instance_id",
            "rejected_by",
            "address",
            "check",
            "default_version",
            "group",
            "entry",
            "override_reason",
            "allow",
            "raft_endpoint",
            "client_endpoint",
            "peerURLs",
            "election",
            "znode",
            "lock");

    /** The numbers that are not written, because they let a client replay an operation or use a lock. */
    private static final Set<String> HIDDEN_NUMBERS = Set.of("client_id", "sequence", "acknowledged_below", "token");

    private RequestNames() {}

    /** Writes the allowed fields of a request as a JSON object. */
    static void write(JsonGenerator json, Message request) {
        write(json, request, MAX_DEPTH);
    }

    /** Whether a request carries a password. */
    static boolean setsPassword(Message request) {
        return request.getAllFields().keySet().stream()
                .anyMatch(field -> field.getJavaType() == FieldDescriptor.JavaType.STRING
                        && field.getName().endsWith("password"));
    }

    private static void write(JsonGenerator json, Message message, int deep) {
        json.writeStartObject();
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            FieldDescriptor descriptor = field.getKey();
            if (!isWritten(descriptor, deep)) {
                continue;
            }
            json.writeName(descriptor.getName());
            if (descriptor.isRepeated()) {
                json.writeStartArray();
                for (Object item :
                        ((List<?>) field.getValue()).stream().limit(MAX_ITEMS).toList()) {
                    item(json, item, deep);
                }
                json.writeEndArray();
            } else {
                item(json, field.getValue(), deep);
            }
        }
        json.writeEndObject();
    }

    private static boolean isWritten(FieldDescriptor field, int deep) {
        return switch (field.getJavaType()) {
            case MESSAGE -> deep > 0 && !field.isMapField();
            case STRING, BYTE_STRING -> NAMES.contains(field.getName());
            case INT, LONG, FLOAT, DOUBLE, BOOLEAN, ENUM -> !HIDDEN_NUMBERS.contains(field.getName());
        };
    }

    private static void item(JsonGenerator json, Object item, int deep) {
        switch (item) {
            case Message message -> write(json, message, deep - 1);
            case Number number -> json.writeNumber(number.longValue());
            case Boolean truth -> json.writeBoolean(truth);
            case EnumValueDescriptor word -> json.writeString(word.getName());
            case ByteString bytes ->
                json.writeString(truncate(
                        bytes.isValidUtf8()
                                ? bytes.toStringUtf8()
                                : "0x" + HexFormat.of().formatHex(bytes.toByteArray())));
            default -> json.writeString(truncate(String.valueOf(item)));
        }
    }

    private static String truncate(String text) {
        return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "…";
    }
}
