package dev.store.server.configuration.delivery.spring;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import dev.store.api.error.GrpcErrors;
import dev.store.server.kernel.http.HttpErrors;
import io.grpc.Status;

/** The errors of this adapter, with the HTTP status that the Config Server returns for the same cause. */
final class SpringErrors {
    private static final int MAX_MESSAGE_CHARACTERS = 1_000;

    private SpringErrors() {}

    /** A request that the adapter refuses. */
    static final class RequestException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final int status;
        private final Status.Code code;

        private RequestException(int status, Status.Code code, String message) {
            super(message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARACTERS)), null, false, false);
            this.status = status;
            this.code = code;
        }
    }

    static RequestException badRequest(String message) {
        return new RequestException(400, Status.Code.INVALID_ARGUMENT, message);
    }

    static RequestException notFound(String message) {
        return new RequestException(404, Status.Code.NOT_FOUND, message);
    }

    /** The entries do not form a valid configuration. */
    static RequestException invalidConfiguration(String message) {
        return new RequestException(500, Status.Code.FAILED_PRECONDITION, message);
    }

    static HttpResponse response(Throwable failure) {
        Throwable cause = GrpcErrors.unwrap(failure);
        return cause instanceof RequestException refusal
                ? HttpErrors.response(
                        HttpStatus.valueOf(refusal.status), refusal.code, String.valueOf(cause.getMessage()))
                : HttpErrors.response(GrpcErrors.toGrpc(cause).getStatus());
    }
}
