package dev.store.server.nacos;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.store.server.kernel.json.JsonMappers;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes JSON. Large values are encoded once, and then joined with each response's own fields without a copy. */
final class Json {
    private static final ByteString END = ByteString.copyFromUtf8("}");

    private Json() {}

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static ByteString bytes(Object value) {
        return UnsafeByteOperations.unsafeWrap(JsonMappers.DEFAULT.writeValueAsBytes(value));
    }

    /** Encodes an object that has fields, with one more field whose value is already encoded. */
    static ByteString with(ObjectNode object, String name, ByteString value) {
        ByteString head = bytes(object);
        return head.substring(0, head.size() - 1)
                .concat(ByteString.copyFromUtf8(",\"" + name + "\":"))
                .concat(value)
                .concat(END);
    }
}
