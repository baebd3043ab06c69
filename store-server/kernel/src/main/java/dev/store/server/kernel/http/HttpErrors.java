package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.grpc.Status;
import java.util.Objects;
import tools.jackson.databind.node.StringNode;

/**
 * Builds HTTP error responses: a status that is derived from the gRPC code, and a JSON object with the message and that
 * code. The format is that of etcd 3.4's gateway (grpc-gateway 1.9), because clients match on its text.
 */
public final class HttpErrors {
    private HttpErrors() {}

    /** The response for a failed gRPC call. */
    public static HttpResponse response(Status status) {
        return response(
                status.getCode(),
                Objects.requireNonNullElse(
                        status.getDescription(), status.getCode().name()));
    }

    /** The response for a gRPC code and a message. */
    public static HttpResponse response(Status.Code code, String message) {
        return response(HttpStatus.valueOf(statusOf(code)), code, message);
    }

    /** An error response with an HTTP status that is more specific than the gRPC code. */
    public static HttpResponse response(HttpStatus status, Status.Code code, String message) {
        String text = quoted(message);
        return HttpResponse.of(
                status,
                MediaType.JSON,
                "{\"error\":" + text + ",\"message\":" + text + ",\"code\":" + code.value() + "}");
    }

    /** The response to a request with the wrong HTTP method. */
    public static HttpResponse notAllowed(HttpMethod expected) {
        return response(
                HttpStatus.METHOD_NOT_ALLOWED, Status.Code.UNIMPLEMENTED, "method (expected: " + expected + ")");
    }

    /** Encodes a string as a JSON string literal. */
    public static String quoted(String text) {
        return StringNode.valueOf(text).toString();
    }

    /** The HTTP status for a gRPC code. */
    public static int statusOf(Status.Code code) {
        return switch (code) {
            case OK -> 200;
            case INVALID_ARGUMENT, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case CANCELLED -> 408;
            case ALREADY_EXISTS, ABORTED -> 409;
            case FAILED_PRECONDITION -> 412;
            case RESOURCE_EXHAUSTED -> 429;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }
}
