package dev.store.server.core.tls;

import dev.store.raft.MemberTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Tells by the first bytes of a connection whether it is encrypted, and leaves: before what speaks gRPC or HTTP, which thus
 * need not know, and whose calls pay nothing if it is not.
 */
final class PlainOrTls extends OptionalSslHandler {
    private final MemberTls connections;
    private final Executor handshakes;

    /**
     * Makes one, for one connection.
     *
     * @param handshakes does what takes long in one
     */
    PlainOrTls(SslContext context, MemberTls connections, Executor handshakes) {
        super(context);
        this.connections = connections;
        this.handshakes = handshakes;
    }

    @Override
    protected SslHandler newSslHandler(ChannelHandlerContext context, SslContext tls) {
        Channel channel = context.channel();
        SslHandler handler = tls.newHandler(context.alloc(), handshakes);
        MemberTls.Connection connection = connections.begins(String.valueOf(channel.remoteAddress()), () -> {
            // Past gRPC's handlers, which would first wait for the calls to end.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var unused = first == null ? channel.close() : first.close();
        });
        handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                connection.established(handler.engine().getSession());
            } else {
                connection.refused(done.cause());
            }
        });
        channel.closeFuture().addListener(closed -> connection.ended());
        return handler;
    }

    @Override
    protected @Nullable ChannelHandler newNonSslHandler(ChannelHandlerContext context) {
        return connections.takesPlain() ? null : new PlainRefused();
    }
}
