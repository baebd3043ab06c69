package dev.store.server.eureka;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.util.Map;

/** An error response in Eureka's format: an HTTP status and a line of text. */
final class EurekaException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Map<String, String> FIELDS = Map.of(
            "instance.service", "app",
            "instance.node", "hostName",
            "instance.id", "instanceId",
            "instance.address", "ipAddr",
            "instance.metadata", "metadata");

    private final int status;

    EurekaException(int status, String text) {
        super(text, null, false, false);
        this.status = status;
    }

    static EurekaException badRequest(String text) {
        return new EurekaException(400, text);
    }

    /** Status 404, after which a client registers again. */
    static EurekaException notFound() {
        return new EurekaException(404, "");
    }

    int status() {
        return status;
    }

    String text() {
        return String.valueOf(getMessage());
    }

    /** Replaces the name of Store's field at the start of a validation error. */
    private static String withEurekaFieldName(String text) {
        int colon = text.indexOf(':');
        String field = colon < 0 ? null : FIELDS.get(text.substring(0, colon));
        return field == null ? text : field + text.substring(colon);
    }

    /**
     * Translates any failure into a Eureka error. Clients look only at the status, and try another server if it is 500
     * or higher.
     */
    static EurekaException of(Throwable failure) {
        Throwable cause = GrpcErrors.unwrap(failure);
        if (cause instanceof EurekaException known) {
            return known;
        }
        StoreException error = GrpcErrors.fromGrpc(cause);
        String text = String.valueOf(error.getMessage());
        return switch (error.code()) {
            case UNAUTHENTICATED -> new EurekaException(401, text);
            case PERMISSION_DENIED -> new EurekaException(403, text);
            case INVALID_ARGUMENT, DUPLICATE_KEY -> badRequest(withEurekaFieldName(text));
            case TOO_LARGE -> new EurekaException(413, text);
            case INSTANCE_NOT_FOUND -> notFound();
            case OVERLOADED, QUOTA_RATE, LOGIN_SLOWED -> new EurekaException(429, text);
            case INTERNAL -> new EurekaException(500, "internal error; see the member's log for details");
            default -> new EurekaException(503, text);
        };
    }
}
