package dev.store.api.discovery;

import com.google.common.base.Throwables;
import dev.store.api.client.Backoff;
import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficRetry;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The retry rule of a traffic policy: which failures are retried, and with what backoff. */
final class RetryRule {
    private static final List<String> DEFAULT_CONDITIONS = List.of("unavailable", "503", "connect-failure", "reset");
    private static final String NOT_CONNECTED = "connect-failure";
    private static final String RESET = "reset";
    private static final long FIRST_MS = 25;
    private static final int LONGEST_OF_FIRST = 10;

    private final Set<String> on;

    /** By default, a request that may change something is not sent again after its connection has broken. */
    RetryRule(TrafficRetry rule, String method) {
        this(rule);
        if (rule.getOnCount() == 0 && (method.equals("POST") || method.equals("PATCH"))) {
            on.remove(RESET);
        }
    }

    RetryRule(TrafficRetry rule) {
        on = new TreeSet<>(rule.getOnCount() == 0 ? DEFAULT_CONDITIONS : rule.getOnList());
    }

    /** The backoff between attempts. */
    static Backoff pauses(TrafficRetry rule) {
        long first = rule.getBackoffMs() == 0 ? FIRST_MS : rule.getBackoffMs();
        long longest = rule.getMaxBackoffMs() == 0 ? LONGEST_OF_FIRST * first : rule.getMaxBackoffMs();
        return new Backoff(first * 1_000_000, Math.max(first, longest) * 1_000_000);
    }

    /** Whether a response with this HTTP status is retried. */
    boolean shouldRetry(int status) {
        return on.contains(String.valueOf(status)) || on.contains(status / 100 + "xx");
    }

    /** Whether a request is retried that may have arrived, and got no response. */
    boolean shouldRetryBroken() {
        return on.contains(RESET);
    }

    /** Whether this exception is retried. */
    boolean shouldRetry(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            Status.Code code = code(cause);
            if (code != null) {
                return on.contains(code.name().toLowerCase(Locale.ROOT))
                        || (code == Status.Code.UNAVAILABLE && (on.contains(NOT_CONNECTED) || on.contains(RESET)));
            }
            if (isNotConnected(cause)) {
                return on.contains(NOT_CONNECTED);
            }
            if (isReset(cause)) {
                return on.contains(RESET);
            }
        }
        return false;
    }

    /** Whether the failure is that of a connection which was not made. */
    static boolean isUnsent(Throwable failure) {
        // A status is the answer of a server, or the failure of a call to another one.
        return Throwables.getCausalChain(failure).stream()
                .takeWhile(cause -> code(cause) == null)
                .anyMatch(RetryRule::isNotConnected);
    }

    private static Status.@Nullable Code code(Throwable failure) {
        if (failure instanceof StatusRuntimeException grpc) {
            return grpc.getStatus().getCode();
        }
        if (failure instanceof StatusException grpc) {
            return grpc.getStatus().getCode();
        }
        return failure instanceof StoreException store ? store.code().grpcCode() : null;
    }

    private static boolean isNotConnected(Throwable failure) {
        return failure instanceof ConnectException
                || failure instanceof NoRouteToHostException
                || failure instanceof UnknownHostException
                || failure instanceof HttpConnectTimeoutException
                // Socket and Apache's client report this timeout with the same class as that of a read.
                || (failure instanceof SocketTimeoutException
                        && String.valueOf(failure.getMessage()).contains("Connect timed out"));
    }

    /** Detects a connection reset. The JDK's HTTP client reports one only in its message. */
    private static boolean isReset(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof SocketException
                || failure instanceof EOFException
                || (failure instanceof IOException
                        && (message.contains("reset")
                                || message.contains("closed")
                                || message.contains("no bytes")
                                || message.contains("EOF")));
    }

    /** The gRPC status codes that a channel retries. */
    Set<String> statuses() {
        Set<String> statuses = new TreeSet<>();
        for (Status.Code code : Status.Code.values()) {
            if (code != Status.Code.OK && on.contains(code.name().toLowerCase(Locale.ROOT))) {
                statuses.add(code.name());
            }
        }
        if (on.contains(NOT_CONNECTED) || on.contains(RESET) || on.contains("503") || on.contains("5xx")) {
            statuses.add(Status.Code.UNAVAILABLE.name());
        }
        return statuses;
    }
}
