package dev.store.server.kernel.tls;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Makes a gRPC client connect again shortly before its certificate expires, so that it presents a renewed one. A client that does not
 * watch its files would otherwise get UNAUTHENTICATED, and many take that for permanent.
 *
 * <p>A GOAWAY moves the new calls. The streams ignore it, so the connection is closed a little later.
 */
final class ExpiryNotice {
    private static final Duration GO_AWAY = Duration.ofSeconds(3);
    private static final Duration CLOSE = Duration.ofSeconds(1);

    private ExpiryNotice() {}

    /**
     * Schedules the notice for a new connection. A client that connects later than that has no better certificate, and gets none.
     *
     * @param left the time until the certificate expires
     * @param close closes the connection without waiting for its calls
     */
    static void schedule(Channel connection, Duration left, Runnable close) {
        if (left.compareTo(GO_AWAY) > 0) {
            after(connection, left.minus(GO_AWAY), () -> {
                if (connection.pipeline().get(GrpcHttp2ConnectionHandler.class) != null) {
                    var _ = connection.close(); // gRPC's handler sends the GOAWAY, and waits for the calls.
                    after(connection, GO_AWAY.minus(CLOSE), close);
                }
            });
        }
    }

    private static void after(Channel connection, Duration delay, Runnable action) {
        Future<?> timer = connection.eventLoop().schedule(action, delay.toMillis(), TimeUnit.MILLISECONDS);
        connection.closeFuture().addListener(closed -> timer.cancel(false));
    }
}
