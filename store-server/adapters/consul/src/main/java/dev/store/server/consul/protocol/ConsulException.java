package dev.store.server.consul.protocol;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;

/** An error response in Consul's format: an HTTP status and a line of text. */
public final class ConsulException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public ConsulException(int status, String text) {
        super(text, null, false, false);
        this.status = status;
    }

    public static ConsulException badRequest(String text) {
        return new ConsulException(400, text);
    }

    public static ConsulException notFound(String text) {
        return new ConsulException(404, text);
    }

    public int status() {
        return status;
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    /** Translates any failure into a Consul error. Clients use the status and the text to decide whether to retry. */
    public static ConsulException of(Throwable failure) {
        Throwable cause = GrpcErrors.unwrap(failure);
        if (cause instanceof ConsulException known) {
            return known;
        }
        StoreException error = GrpcErrors.fromGrpc(cause);
        String text = String.valueOf(error.getMessage());
        return switch (error.code()) {
            case NO_LEADER -> new ConsulException(500, "No cluster leader");
            case UNAUTHENTICATED -> new ConsulException(403, "ACL not found: " + text);
            case PERMISSION_DENIED -> new ConsulException(403, "Permission denied: " + text);
            case TOO_LARGE -> new ConsulException(413, text);
            case INVALID_ARGUMENT, DUPLICATE_KEY -> badRequest(text);
            case INSTANCE_NOT_FOUND, CHECK_NOT_FOUND -> notFound(text);
            case OVERLOADED, QUOTA_EXCEEDED, QUOTA_RATE, LOGIN_SLOWED -> new ConsulException(429, text);
            case INTERNAL -> new ConsulException(500, "internal error; see the member's log for details");
            default -> new ConsulException(500, text);
        };
    }

    /** Whether a call has failed with this Store error code. */
    public static boolean hasCode(Throwable failure, ErrorCode code) {
        return GrpcErrors.fromGrpc(GrpcErrors.unwrap(failure)).code() == code;
    }
}
