package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import io.grpc.Status;
import java.util.TreeMap;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the error responses of the JSON API: {@code {"error": {"code", "reason", "message", "metadata"}}}. The class
 * is in this package because the checks that all routes share also refuse requests to that API.
 */
public final class ApiErrors {
    /** The beginning of all paths of the JSON API. */
    public static final String API_PREFIX = "/api/v1/";

    private ApiErrors() {}

    /** The response for a failed call. */
    public static HttpResponse response(Throwable failure) {
        return HttpResponse.of(headers(failure), HttpData.ofUtf8(body(failure)));
    }

    /** An error response with an HTTP status that is more specific than the error code. */
    public static HttpResponse response(HttpStatus status, ErrorCode code, String message) {
        return HttpResponse.of(status, MediaType.JSON, body(new StoreException(code, message)));
    }

    /** The response to a request with the wrong HTTP method. */
    public static HttpResponse notAllowed(ServiceRequestContext request, String allowed) {
        request.setAdditionalResponseHeader(HttpHeaderNames.ALLOW, allowed);
        return response(
                HttpStatus.METHOD_NOT_ALLOWED,
                ErrorCode.UNIMPLEMENTED,
                "method: " + request.method() + " (expected: " + allowed + ")");
    }

    /** The status and headers of the response for a failed call. */
    public static ResponseHeaders headers(Throwable failure) {
        Status.Code code = GrpcErrors.toGrpc(failure).getStatus().getCode();
        ResponseHeadersBuilder headers =
                ResponseHeaders.builder(HttpErrors.statusOf(code)).contentType(MediaType.JSON);
        if (code == Status.Code.UNAUTHENTICATED) {
            headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
        }
        return headers.build();
    }

    /** The body for a failed call, on one line. */
    public static String body(Throwable failure) {
        StoreException error = GrpcErrors.fromGrpc(failure);
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = body.putObject("error")
                .put("code", GrpcErrors.toGrpc(failure).getStatus().getCode().name())
                .put("reason", error.code().name())
                .put("message", error.getMessage())
                .putObject("metadata");
        new TreeMap<>(error.details()).forEach(metadata::put);
        return body.toString();
    }

    /** Whether a request is for the JSON API. */
    static boolean appliesTo(ServiceRequestContext request) {
        return request.path().startsWith(API_PREFIX);
    }

    /** The response of a check that all routes share, in the error format of the request's route. */
    static HttpResponse refusal(ServiceRequestContext request, Throwable failure) {
        return appliesTo(request)
                ? response(failure)
                : HttpErrors.response(GrpcErrors.toGrpc(failure).getStatus());
    }
}
