package dev.store.api.client;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.tls.TlsTrouble;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the status of a failed gRPC call to a {@link StoreException}, taking into account whether the request was
 * ever sent.
 */
final class StatusTranslator {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** As in "deadline exceeded after 0.691320917s". */
    private static final Pattern SECONDS = Pattern.compile("after (\\d+(?:\\.\\d{1,3})?)\\d*s");

    private StatusTranslator() {}

    /**
     * Returns the error of a call that closed with {@code status}.
     *
     * @param remote address of the connection that the call was sent on; null if it was never sent
     */
    static StoreException of(Status status, Metadata trailers, @Nullable Object remote, Endpoint endpoint) {
        if (status.getCause() instanceof StoreException own) {
            return own; // The call was not sent, because the login failed.
        }
        StoreException error = GrpcErrors.fromStatus(status, trailers, null);
        if (trailers.containsKey(DETAILS)) {
            return error; // The error came from the member.
        }
        if (String.valueOf(error.getMessage()).contains("INADEQUATE_SECURITY")) {
            return TlsTrouble.plainRefused(endpoint.address());
        }
        ErrorCode code = switch (error.code()) {
            case CONNECTION_LOST, UNREACHABLE, DEADLINE_EXCEEDED -> error.code();
            // A member that is shut down forcibly resets its streams with CANCEL; the caller did not cancel.
            case CANCELED -> ErrorCode.CONNECTION_LOST;
            default -> null;
        };
        if (code == null) {
            return error;
        }
        // The gRPC status does not say whether the request was sent. Without a connection, it was not.
        if (remote == null) {
            code = ErrorCode.UNREACHABLE;
        }
        return new StoreException(
                code,
                endpoint.address()
                        + (status.getCode() == Status.Code.DEADLINE_EXCEEDED
                                ? timeoutMessage(error.getMessage(), remote != null)
                                : ": " + said(error, status.getCause()) + endpoint.certificateHint()),
                error.details(),
                status.getCause());
    }

    /** Shortens gRPC's verbose deadline message. */
    private static String timeoutMessage(@Nullable String said, boolean connected) {
        Matcher time = SECONDS.matcher(String.valueOf(said));
        return (connected ? " did not respond" : " could not be reached")
                + (time.find() ? " within " + time.group(1) + " s" : " in time");
    }

    private static String said(StoreException error, @Nullable Throwable cause) {
        String handshake = TlsTrouble.explain(cause);
        return handshake != null
                ? handshake
                : error.getMessage()
                        + (cause == null || cause.getMessage() == null ? "" : " (" + cause.getMessage() + ")");
    }
}
