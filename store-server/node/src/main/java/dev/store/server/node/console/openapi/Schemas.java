package dev.store.server.node.console.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import dev.store.server.node.console.api.ApiMethods;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the JSON schemas of proto messages, each named after its message.
 *
 * <p>A response always has its scalar, repeated and map fields, so its schema requires them. A request may omit any
 * field. A message that occurs in both therefore has a second schema for requests, whose name ends in {@code Input}.
 */
final class Schemas {
    private final ObjectNode schemas;
    private final ProtoComments comments;
    private final Set<Descriptor> inResponses = new HashSet<>();

    /**
     * Creates a builder.
     *
     * @param schemas the object that receives the schemas
     * @param responses the response types of all methods
     */
    Schemas(ObjectNode schemas, ProtoComments comments, List<Descriptor> responses) {
        this.schemas = schemas;
        this.comments = comments;
        responses.forEach(this::markInResponses);
    }

    private void markInResponses(Descriptor message) {
        if (inResponses.add(message)) {
            message.getFields().stream()
                    .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                    .forEach(field -> markInResponses(field.getMessageType()));
        }
    }

    /** Returns a reference to the schema of a request, and adds the schemas that it needs. */
    ObjectNode request(Descriptor message) {
        return message(message, true);
    }

    /** Returns a reference to the schema of a response, and adds the schemas that it needs. */
    ObjectNode response(Descriptor message) {
        return message(message, false);
    }

    /** Returns a reference to a named schema. */
    static ObjectNode reference(String name) {
        return JsonNodeFactory.instance.objectNode().put("$ref", "#/components/schemas/" + name);
    }

    private ObjectNode message(Descriptor message, boolean input) {
        String name = nameOf(message) + (input && inResponses.contains(message) ? "Input" : "");
        if (!schemas.has(name)) {
            ObjectNode schema = describe(schemas.putObject(name).put("type", "object"), comments.of(message));
            ObjectNode properties = schema.putObject("properties");
            for (FieldDescriptor field : message.getFields()) {
                properties.set(field.getName(), describe(field(field, input), descriptionOf(field)));
                if (!input && !field.hasPresence()) {
                    schema.withArrayProperty("required").add(field.getName());
                }
            }
            if (input) {
                schema.put("additionalProperties", false);
            }
        }
        return reference(name);
    }

    private String descriptionOf(FieldDescriptor field) {
        OneofDescriptor group = field.getRealContainingOneof();
        if (group == null) {
            return comments.of(field);
        }
        String names = group.getFields().stream().map(FieldDescriptor::getName).collect(Collectors.joining(", "));
        return (comments.of(field) + "\n\nAt most one of these fields is set: " + names + ".").strip();
    }

    private ObjectNode field(FieldDescriptor field, boolean input) {
        if (field.isMapField()) {
            return typed("object")
                    .set("additionalProperties", value(field.getMessageType().findFieldByName("value"), input));
        }
        return field.isRepeated() ? typed("array").set("items", value(field, input)) : value(field, input);
    }

    private ObjectNode value(FieldDescriptor field, boolean input) {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> message(field.getMessageType(), input);
            case ENUM -> enumeration(field.getEnumType());
            case STRING -> typed("string");
            case BYTES -> typed("string").put("format", "byte").put("contentEncoding", "base64");
            case BOOL -> typed("boolean");
            case INT32, SINT32, SFIXED32 -> typed("integer").put("format", "int32");
            case UINT32, FIXED32 -> typed("integer").put("format", "int64").put("minimum", 0);
            case INT64, SINT64, SFIXED64 ->
                longInteger(input).put("format", "int64").put("pattern", "^-?[0-9]+$");
            case UINT64, FIXED64 -> longInteger(input).put("format", "uint64").put("pattern", "^[0-9]+$");
            case DOUBLE, FLOAT -> typed("number");
        };
    }

    /** Responses have strings, because a JavaScript number cannot hold 64 bits. Requests may also have numbers. */
    private static ObjectNode longInteger(boolean input) {
        ObjectNode schema = typed("string");
        if (input) {
            schema.putArray("type").add("string").add("integer");
        }
        return schema;
    }

    private ObjectNode enumeration(EnumDescriptor type) {
        String name = nameOf(type);
        if (!schemas.has(name)) {
            ObjectNode schema = schemas.putObject(name).put("type", "string");
            StringBuilder description = new StringBuilder(comments.of(type)).append('\n');
            for (EnumValueDescriptor value : type.getValues()) {
                schema.withArrayProperty("enum").add(value.getName());
                if (!comments.of(value).isEmpty()) {
                    description.append("\n- `" + value.getName() + "`: " + comments.of(value));
                }
            }
            describe(schema, description.toString().strip());
        }
        return reference(name);
    }

    private static String nameOf(GenericDescriptor type) {
        return type.getFullName().replace(ApiMethods.PROTO_PACKAGE, "");
    }

    private static ObjectNode typed(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }

    /** Adds a description to an object, unless it is empty. */
    static ObjectNode describe(ObjectNode object, String description) {
        return description.isEmpty() ? object : object.put("description", description);
    }
}
