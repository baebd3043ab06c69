package dev.store.server.kernel.http;

import com.linecorp.armeria.server.Server;
import dev.store.server.kernel.transport.HandoverPort;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running HTTP server. */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    /** How long requests in flight may take to finish at shutdown. */
    static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

    private final Server server;
    private final Channel listener;
    private final AdapterCalls calls;
    private @Nullable HandoverPort front;

    HttpServer(Server server, Channel listener, AdapterCalls calls) {
        this.server = server;
        this.listener = listener;
        this.calls = calls;
    }

    /** Takes ownership of the port that clients connect to. */
    HttpServer behind(HandoverPort port) {
        front = port;
        return this;
    }

    /** The bound port number. */
    public int port() {
        return front == null ? server.activeLocalPort() : front.port();
    }

    /** The channel that accepts its connections. */
    Channel listener() {
        return listener;
    }

    @Override
    public void close() {
        if (front != null) {
            front.close();
        }
        try {
            server.stop().get(2 * SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the HTTP server did not shut down cleanly: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        try {
            calls.close();
        } catch (RuntimeException e) {
            // A call that has outlasted the server cannot report its cancellation to the request's event loop.
            LOG.warn("requests were still in flight when the HTTP server stopped: {}", e.toString());
        }
    }
}
