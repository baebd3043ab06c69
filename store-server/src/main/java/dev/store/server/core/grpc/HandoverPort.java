package dev.store.server.core.grpc;

import dev.store.server.core.tls.NodeTls;
import dev.store.server.settings.Endpoint;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A port all of whose connections go to the HTTP server of this process. It costs nothing until somebody connects. */
public final class HandoverPort implements AutoCloseable {
    private static final int PATIENCE_SECONDS = 10;

    private final Channel listener;

    private HandoverPort(Channel listener) {
        this.listener = listener;
    }

    /**
     * Opens one.
     *
     * @param tls null without encryption
     * @param eventLoops accept connections, and keep them until they speak
     * @throws IOException if the address cannot be listened on
     */
    public static HandoverPort open(
            Endpoint listen, @Nullable NodeTls tls, HttpHandover handover, EventLoopGroup eventLoops)
            throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(eventLoops)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.ALLOCATOR, SocketBuffers.ofProcess())
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        if (tls != null) {
                            tls.serveHttp(connection);
                        }
                        EarlyHalfClose.install(connection);
                        connection.pipeline().addLast(new Caller(handover));
                    }
                })
                .bind(new InetSocketAddress(listen.host(), listen.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "http listen address " + listen + ": cannot be listened on: " + bound.cause(), bound.cause());
        }
        return new HandoverPort(bound.channel());
    }

    /** The port that is open. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
    }

    /** Waits until somebody speaks, by when it is known who he is. */
    private static final class Caller extends ReadTimeoutHandler {
        private final HttpHandover handover;

        Caller(HttpHandover handover) {
            super(PATIENCE_SECONDS);
            this.handover = handover;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            context.channel().config().setAutoRead(false);
            context.pipeline().remove(this);
            handover.take(context.channel(), (ByteBuf) bytes);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }
}
