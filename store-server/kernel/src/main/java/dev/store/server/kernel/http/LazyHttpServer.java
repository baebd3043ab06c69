package dev.store.server.kernel.http;

import dev.store.server.kernel.transport.HttpHandover;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server behind the client port and the default HTTP port, started in the background.
 *
 * <p>It starts without waiting for a first connection, because a client that fails over from a dead member, as Patroni
 * does, allows only a second or two for a response. It does wait until the node is ready and no connections wait, so that
 * it does not take CPU from startup, the first election and the clients that return after a restart.
 */
public final class LazyHttpServer implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** The maximum number of readiness polls. A node without a leader must serve HTTP too. */
    private static final int MAX_POLLS = 100;

    private final HttpPort routes;
    private final HttpHandover handover;
    private @Nullable CompletableFuture<HttpServer> server;
    private boolean closed;

    /**
     * Creates the server without starting it.
     *
     * @param routes the routes that it serves
     */
    public LazyHttpServer(HttpPort routes) {
        this.routes = routes;
        this.handover = new HttpHandover(this::listener, routes.queue());
    }

    /**
     * Starts the server when the node is ready, or after a timeout, but not while connections wait. An HTTP connection that
     * arrives earlier starts it immediately, and waits for it.
     */
    public void openOnceReady(BooleanSupplier ready, BooleanSupplier connectionsWait, ScheduledExecutorService timer) {
        Executor later = task -> {
            var _ = timer.schedule(task, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        };
        poll(ready, connectionsWait, later, MAX_POLLS);
    }

    void poll(BooleanSupplier ready, BooleanSupplier connectionsWait, Executor later, int more) {
        if (hasBegun()) {
            return;
        }
        if ((more == 0 || ready.getAsBoolean()) && !connectionsWait.getAsBoolean()) {
            var _ = listener();
        } else {
            later.execute(() -> poll(ready, connectionsWait, later, Math.max(0, more - 1)));
        }
    }

    synchronized boolean hasBegun() {
        return server != null;
    }

    /** The hand-over that passes connections to this server. */
    public HttpHandover handover() {
        return handover;
    }

    private synchronized CompletableFuture<Channel> listener() {
        if (closed) {
            return CompletableFuture.failedFuture(new IOException("the node is stopping"));
        }
        if (server == null || server.isCompletedExceptionally()) {
            server = CompletableFuture.supplyAsync(this::serve, task -> new Thread(task, "store-http-start").start());
        } else if (!server.isDone()) {
            routes.noteStarting();
        }
        return server.thenApply(HttpServer::listener);
    }

    private HttpServer serve() {
        try {
            return routes.startForHandover();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        CompletableFuture<HttpServer> opened;
        synchronized (this) {
            closed = true;
            opened = server;
        }
        if (opened != null) {
            // Also waits for a server that is still starting.
            opened.handle((port, failure) -> port)
                    .thenAccept(port -> {
                        if (port != null) {
                            port.close();
                        }
                    })
                    .join();
        }
    }
}
