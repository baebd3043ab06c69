package dev.store.server.core.http;

import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.grpc.Status;
import java.util.Objects;

/**
 * Errors over HTTP: a status that follows from the code that gRPC clients are told, and a JSON object with the message and that code.
 * The form is that of etcd 3.4's gateway (grpc-gateway 1.9), on whose texts clients match.
 */
public final class HttpErrors {
    private HttpErrors() {}

    /** The answer to a request that failed as a call would. */
    public static HttpResponse answer(Status status) {
        return answer(
                status.getCode(),
                Objects.requireNonNullElse(
                        status.getDescription(), status.getCode().name()));
    }

    /** The answer to a request that failed. */
    public static HttpResponse answer(Status.Code code, String message) {
        return answer(HttpStatus.valueOf(statusOf(code)), code, message);
    }

    /** The same with a status that says more than the code. */
    public static HttpResponse answer(HttpStatus status, Status.Code code, String message) {
        String text = quoted(message);
        return HttpResponse.of(
                status,
                MediaType.JSON,
                "{\"error\":" + text + ",\"message\":" + text + ",\"code\":" + code.value() + "}");
    }

    /** The answer to a request whose path takes another method. */
    public static HttpResponse notAllowed(HttpMethod expected) {
        return answer(HttpStatus.METHOD_NOT_ALLOWED, Status.Code.UNIMPLEMENTED, "method (expected: " + expected + ")");
    }

    /** A text as a JSON string. */
    public static String quoted(String text) {
        return TextNode.valueOf(text).toString();
    }

    /** The HTTP status for a code. */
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
