package dev.store.server.kernel.transport;

import dev.store.server.kernel.tls.NodeTls;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections of a port, by remote address. gRPC can close a call, but only closing the connection frees the
 * buffers of a client that does not read.
 */
public final class ConnectionRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionRegistry.class);

    private final Map<SocketAddress, Channel> open = new ConcurrentHashMap<>();
    private @Nullable HttpHandover http;
    private @Nullable NodeTls tls;

    /** Enables HTTP/1 on this port. */
    public void enableHttp(HttpHandover handover) {
        http = handover;
    }

    /** Enables TLS on this port. */
    public void enableTls(NodeTls certificates) {
        tls = certificates;
    }

    /** Creates a listening channel that registers each accepted connection here. */
    public ServerChannel listener() {
        return new Listener();
    }

    /** Like {@link #listener()}, for connections that pass a triage first. */
    public ServerChannel listener(ConnectionTriage triage) {
        return triage.listener(this::prepare, this::opened);
    }

    /** Whether the TLS threads have a backlog. */
    public boolean handshakesWait() {
        return tls != null && tls.handshakesWait();
    }

    /** Closes the connection of a client that does not read its responses. */
    public void disconnect(SocketAddress caller) {
        Channel connection = open.remove(caller);
        if (connection != null) {
            LOG.warn("closed a connection whose client did not read large responses: from={}", caller);
            // Bypass gRPC's handlers, which would first wait for the calls to finish.
            ChannelHandlerContext first = connection.pipeline().firstContext();
            var _ = first == null ? connection.close() : first.close();
        }
    }

    /** The connection of a transport; null if it is closed. */
    public @Nullable Channel of(Attributes transport) {
        SocketAddress caller = transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        Channel connection = caller == null ? null : open.get(caller);
        // A client may connect to two addresses of this machine from the same source port.
        return connection != null
                        && Objects.equals(connection.localAddress(), transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR))
                ? connection
                : null;
    }

    private void prepare(Channel connection) {
        if (http != null || tls != null) {
            connection.pipeline().addFirst(new ProtocolDetector(http));
        }
        if (tls != null) {
            tls.serveGrpc(connection);
        }
        if (http != null) {
            EarlyHalfClose.install(connection);
        }
    }

    private void opened(Channel connection) {
        SocketAddress caller = connection.remoteAddress();
        if (caller != null) {
            open.put(caller, connection);
            connection.closeFuture().addListener(closed -> open.remove(caller, connection));
        }
    }

    private final class Listener extends NioServerSocketChannel {
        @Override
        protected int doReadMessages(List<Object> accepted) throws Exception {
            int count = super.doReadMessages(accepted);
            for (Object connection : accepted.subList(accepted.size() - Math.max(0, count), accepted.size())) {
                prepare((Channel) connection);
                opened((Channel) connection);
            }
            return count;
        }
    }
}
