package dev.store.server.kernel.transport;

import dev.store.server.kernel.memory.SocketBufferAllocator;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.tls.NodeTls;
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
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A listening port that hands every connection to the HTTP server of this process. It costs nothing until a client
 * connects.
 */
public final class HandoverPort implements AutoCloseable {
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(10);

    private final Channel listener;

    private HandoverPort(Channel listener) {
        this.listener = listener;
    }

    /**
     * Opens the port.
     *
     * @param tls null if TLS is off
     * @param eventLoops the threads that accept connections and hold them until the first bytes arrive
     * @throws IOException if the address cannot be bound
     */
    public static HandoverPort open(
            Endpoint listen, @Nullable NodeTls tls, HttpHandover handover, EventLoopGroup eventLoops)
            throws IOException {
        return open(listen, tls, handover, eventLoops, SILENCE_TIMEOUT, connection -> {});
    }

    /**
     * Like the other overload, with the caller's limits.
     *
     * @param silenceTimeout how long a new connection may send nothing
     * @param admit sees each new connection, and may close it
     */
    public static HandoverPort open(
            Endpoint listen,
            @Nullable NodeTls tls,
            HttpHandover handover,
            EventLoopGroup eventLoops,
            Duration silenceTimeout,
            Consumer<Channel> admit)
            throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(eventLoops)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.ALLOCATOR, SocketBufferAllocator.ofProcess())
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        if (tls != null) {
                            tls.serveHttp(connection);
                        }
                        EarlyHalfClose.install(connection);
                        connection.pipeline().addLast(new FirstReadHandler(handover, silenceTimeout));
                        admit.accept(connection);
                    }
                })
                .bind(new InetSocketAddress(listen.host(), listen.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("http listen address " + listen + ": cannot listen: " + bound.cause(), bound.cause());
        }
        return new HandoverPort(bound.channel());
    }

    /** The bound port number. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        if (listener.isOpen()) {
            listener.close().awaitUninterruptibly();
        }
    }

    /**
     * Waits for the client's first bytes. By then the TLS handshake is complete and the client certificate is known.
     */
    private static final class FirstReadHandler extends ReadTimeoutHandler {
        private final HttpHandover handover;

        FirstReadHandler(HttpHandover handover, Duration timeout) {
            super(timeout.toMillis(), TimeUnit.MILLISECONDS);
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
            var _ = context.close();
        }
    }
}
