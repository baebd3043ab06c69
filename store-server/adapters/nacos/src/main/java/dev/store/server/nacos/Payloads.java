package dev.store.server.nacos;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import dev.store.server.nacos.wire.Metadata;
import dev.store.server.nacos.wire.Payload;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Builds the messages that the server sends over gRPC. */
final class Payloads {
    static final String ERROR = "ErrorResponse";
    /** Makes the client erase its cached copy. */
    static final int CONFIG_NOT_FOUND = 300;
    /** Makes the client connect again. */
    static final int NOT_SET_UP = 301;

    static final int UNKNOWN_TYPE = 302;

    private Payloads() {}

    static Payload of(String type, ByteString json) {
        return Payload.newBuilder()
                .setMetadata(Metadata.newBuilder().setType(type))
                .setBody(Any.newBuilder().setValue(json))
                .build();
    }

    static ObjectNode success() {
        return Json.object().put("resultCode", 200).put("errorCode", 0).put("success", true);
    }

    static ByteString failure(int code, @Nullable String message) {
        return Json.bytes(Json.object()
                .put("resultCode", 500)
                .put("errorCode", code)
                .put("success", false)
                .put("message", message));
    }

    /** Begins a request of the server, which the client acknowledges by its id. */
    static ObjectNode request(long id, String module) {
        ObjectNode request = Json.object().put("requestId", Long.toString(id)).put("module", module);
        request.putObject("headers");
        return request;
    }
}
