package dev.store.server.kernel.tls;

import dev.store.raft.MemberTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Detects from the first bytes of a connection whether it uses TLS, then removes itself. It sits before the gRPC or
 * HTTP handlers, which therefore need not know about TLS, and it costs plain-text calls nothing.
 */
final class TlsDetector extends OptionalSslHandler {
    private final PortContexts contexts;
    private final NodeTls connections;
    private final Executor handshakes;

    /**
     * Creates the handler for one connection.
     *
     * @param handshakes runs the CPU-intensive steps of the handshake
     */
    TlsDetector(PortContexts contexts, NodeTls connections, Executor handshakes) {
        super(contexts.jdk());
        this.contexts = contexts;
        this.connections = connections;
        this.handshakes = handshakes;
    }

    @Override
    protected SslHandler newSslHandler(ChannelHandlerContext context, SslContext jdk) {
        Channel channel = context.channel();
        SslHandler handler = contexts.newHandler(channel, handshakes);
        Runnable close = () -> {
            // Bypass gRPC's handlers, which would first wait for the calls to finish.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var _ = first == null ? channel.close() : first.close();
        };
        MemberTls.Connection connection = connections.onAccepted(String.valueOf(channel.remoteAddress()), close);
        handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                SSLSession session = handler.engine().getSession();
                connection.established(session);
                connections.timeLeftOfClient(session).ifPresent(left -> ExpiryNotice.schedule(channel, left, close));
            } else {
                connection.refused(done.cause());
            }
        });
        channel.closeFuture().addListener(closed -> connection.closed());
        return handler;
    }

    @Override
    protected @Nullable ChannelHandler newNonSslHandler(ChannelHandlerContext context) {
        return connections.acceptsPlaintext() ? null : new PlainTextRejector();
    }
}
