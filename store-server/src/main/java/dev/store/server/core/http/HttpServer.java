package dev.store.server.core.http;

import com.linecorp.armeria.server.Server;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An HTTP port that is open. */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    /** Longest time that requests under way have to end. */
    static final Duration END = Duration.ofSeconds(2);

    private final Server server;
    private final Channel listener;
    private final Calls calls;

    HttpServer(Server server, Channel listener, Calls calls) {
        this.server = server;
        this.listener = listener;
        this.calls = calls;
    }

    /** The port that is open. */
    public int port() {
        return server.activeLocalPort();
    }

    /** What accepts its connections. */
    Channel listener() {
        return listener;
    }

    @Override
    public void close() {
        try {
            server.stop().get(2 * END.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the HTTP port did not end in good order: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        calls.close();
    }
}
