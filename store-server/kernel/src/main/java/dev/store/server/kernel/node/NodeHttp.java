package dev.store.server.kernel.node;

import dev.store.server.kernel.http.HttpPort;
import dev.store.server.kernel.http.HttpServer;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.settings.HttpSettings;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.kernel.transport.HandoverPort;
import dev.store.server.kernel.transport.HttpHandover;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the HTTP port of a node. An explicitly configured port gets its own server, and the node does not start if it
 * cannot be opened. The default port is opened only if its address is free, and hands its connections to the HTTP
 * server behind the client port.
 */
public final class NodeHttp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHttp.class);

    private final @Nullable NodeTls tls;
    private final HttpHandover handover;
    private final EventLoopGroup eventLoops;
    private @Nullable HttpServer configured;
    private @Nullable HandoverPort defaultPort;

    /**
     * Creates the port without opening it.
     *
     * @param tls null if TLS is off
     * @param handover passes connections to the HTTP server behind the client port
     */
    public NodeHttp(@Nullable NodeTls tls, HttpHandover handover, EventLoopGroup eventLoops) {
        this.tls = tls;
        this.handover = handover;
        this.eventLoops = eventLoops;
    }

    /**
     * Opens the HTTP port.
     *
     * @throws IOException if an explicitly configured address cannot be bound
     */
    public void start(HttpPort port, HttpSettings settings) throws IOException {
        if (settings.listen().isEmpty()) {
            return;
        }
        Endpoint listen = settings.listen().get();
        if (settings.chosen()) {
            configured = port.start(listen);
            return;
        }
        try {
            defaultPort = HandoverPort.open(listen, tls, handover, eventLoops);
        } catch (IOException e) {
            LOG.info("no HTTP port: {} (set http.listen to another address, or to an empty value)", e.getMessage());
        }
    }

    /** The port number; 0 if there is no HTTP port. */
    public int port() {
        if (configured != null) {
            return configured.port();
        }
        return defaultPort == null ? 0 : defaultPort.port();
    }

    @Override
    public void close() {
        if (configured != null) {
            configured.close();
        }
        if (defaultPort != null) {
            defaultPort.close();
        }
    }
}
