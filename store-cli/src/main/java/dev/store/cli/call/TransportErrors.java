package dev.store.cli.call;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.tls.TlsTrouble;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts transport errors and gRPC statuses into {@link StoreException}s. */
final class TransportErrors {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private TransportErrors() {}

    /** Returns the error for a failed connection attempt. Nothing was sent. */
    static StoreException unreachable(Endpoint endpoint, IOException e) {
        String why;
        if (e instanceof UnknownHostException) {
            why = "unknown host \"" + endpoint.host() + "\"";
        } else if (e instanceof SocketTimeoutException) {
            why = "no response";
        } else {
            why = reason(e);
        }
        String handshake = e instanceof ConnectException ? null : TlsTrouble.explain(e);
        return handshake == null
                ? new StoreException(ErrorCode.UNREACHABLE, endpoint + ": " + why)
                : handshake(endpoint, handshake);
    }

    private static StoreException handshake(Endpoint endpoint, String why) {
        return new StoreException(ErrorCode.UNREACHABLE, endpoint + ": " + why, Map.of(TlsTrouble.DETAIL, why), null);
    }

    /** Returns the error for a broken connection or a protocol violation. */
    static StoreException broken(Endpoint endpoint, IOException e, boolean speaksHttp2, boolean overTls) {
        if (speaksHttp2) {
            return new StoreException(
                    ErrorCode.CONNECTION_LOST, endpoint + ": the connection was lost: " + reason(e), Map.of(), e);
        }
        // Without the peer's SETTINGS frame the connection was never established, so the peer processed no call. A
        // timeout is different: the peer may be paused with the request in its buffer.
        if (e instanceof SocketTimeoutException) {
            return new StoreException(ErrorCode.DEADLINE_EXCEEDED, endpoint + ": connected, but no response");
        }
        String handshake = TlsTrouble.explain(e);
        if (handshake != null) {
            return handshake(endpoint, handshake);
        }
        if (overTls) {
            // In TLS 1.3 the server verifies the client certificate after the handshake, and its alert is often lost
            // when the connection closes.
            return handshake(
                    endpoint,
                    "closed the connection after the TLS handshake (" + reason(e)
                            + "); it requires a trusted client certificate, or is not a Store member");
        }
        return new StoreException(
                ErrorCode.CONNECTION_LOST,
                endpoint + ": does not respond like a Store member; is this the client port? Does it require TLS? ("
                        + reason(e) + ")");
    }

    /** Throws the error of a finished call, unless its status is OK. */
    static void throwUnlessOk(Endpoint endpoint, Http2FrameHandler frames) {
        if (frames.requiresTls()) {
            throw TlsTrouble.plainRefused(endpoint.toString());
        }
        io.grpc.okhttp.internal.framed.ErrorCode reset = frames.reset();
        if (reset != null) {
            if (reset == io.grpc.okhttp.internal.framed.ErrorCode.REFUSED_STREAM) {
                throw new StoreException(ErrorCode.NOT_READY, endpoint + ": is not accepting requests");
            }
            throw new StoreException(ErrorCode.CONNECTION_LOST, endpoint + ": the stream was reset: " + reset);
        }
        String status = frames.grpcStatus();
        if ("0".equals(status)) {
            return;
        }
        if (status == null) {
            throw new StoreException(
                    ErrorCode.CONNECTION_LOST,
                    endpoint + ": does not respond like a Store member; is this the client port? (HTTP status "
                            + frames.httpStatus() + ", no gRPC status)");
        }
        throw fromStatus(endpoint, status, frames.grpcMessage(), frames.grpcDetails());
    }

    private static StoreException fromStatus(
            Endpoint endpoint, String number, @Nullable String message, @Nullable String details) {
        Status.Code code = Status.Code.UNKNOWN;
        for (Status.Code each : Status.Code.values()) {
            if (number.equals(Integer.toString(each.value()))) {
                code = each;
            }
        }
        Metadata trailers = new Metadata();
        if (details != null) {
            try {
                trailers.put(DETAILS, Base64.getDecoder().decode(details));
            } catch (IllegalArgumentException e) {
                // Ignore malformed details and use the status code alone.
            }
        }
        Status status = Status.fromCode(code).withDescription(message == null ? code.name() : percentDecoded(message));
        StoreException error = GrpcErrors.fromStatus(status, trailers, null);
        // A member that has disabled the service names the setting, and its message says what to do.
        if (error.code() == ErrorCode.UNIMPLEMENTED && !error.details().containsKey("setting")) {
            return new StoreException(
                    error.code(),
                    endpoint + ": does not implement this method; is this the client port? (" + error.getMessage()
                            + ")");
        }
        return error;
    }

    private static String percentDecoded(String text) {
        if (text.indexOf('%') < 0) {
            return text;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '%' && i + 2 < text.length()) {
                int high = Character.digit(text.charAt(i + 1), 16);
                int low = Character.digit(text.charAt(i + 2), 16);
                if (high >= 0 && low >= 0) {
                    bytes.write(high << 4 | low);
                    i += 2;
                    continue;
                }
            }
            bytes.write(c);
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static String reason(IOException e) {
        String message = e.getMessage();
        return message == null ? e.getClass().getSimpleName() : message;
    }
}
