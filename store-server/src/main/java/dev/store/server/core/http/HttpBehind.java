package dev.store.server.core.http;

import dev.store.server.core.grpc.HttpHandover;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server behind the client port, and behind an HTTP port that nobody chose. It opens without a first connection: who
 * comes from a member that has ended, as Patroni does, gives this one a second or two to answer. But it leaves the processors
 * to the start of the node, which wants a leader first.
 */
public final class HttpBehind implements AutoCloseable {
    private static final Duration LOOK = Duration.ofMillis(100);

    /** So many times at most: a node without a leader answers too. */
    private static final int LOOKS = 100;

    private final HttpPort routes;
    private final HttpHandover handover = new HttpHandover(this::listener);
    private @Nullable CompletableFuture<HttpServer> server;
    private boolean closed;

    /**
     * Makes one that is not open yet.
     *
     * @param routes what it answers
     */
    public HttpBehind(HttpPort routes) {
        this.routes = routes;
    }

    /**
     * Opens it when the node is ready, or has not become so for long; a connection that comes before has it opened at once,
     * and waits for it.
     */
    public void openOnceReady(BooleanSupplier ready, ScheduledExecutorService timer) {
        look(ready, timer, LOOKS);
    }

    private void look(BooleanSupplier ready, ScheduledExecutorService timer, int more) {
        if (more == 0 || ready.getAsBoolean()) {
            var unused = listener();
        } else {
            var unused = timer.schedule(() -> look(ready, timer, more - 1), LOOK.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Brings connections here. */
    public HttpHandover handover() {
        return handover;
    }

    private synchronized CompletableFuture<Channel> listener() {
        if (closed) {
            return CompletableFuture.failedFuture(new IOException("the node stops"));
        }
        if (server == null || server.isCompletedExceptionally()) {
            server = CompletableFuture.supplyAsync(this::serve, task -> new Thread(task, "store-http-start").start());
        }
        return server.thenApply(HttpServer::listener);
    }

    private HttpServer serve() {
        try {
            return routes.startBehind();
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
            // Waits for one that is just being opened.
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
