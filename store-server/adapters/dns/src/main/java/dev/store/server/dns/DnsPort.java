package dev.store.server.dns;

import dev.store.server.kernel.memory.SocketBufferAllocator;
import dev.store.server.kernel.settings.Endpoint;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The DNS listener, on the same port for UDP and TCP. */
final class DnsPort implements AutoCloseable {
    /** A query is little more than a name of at most 255 bytes. */
    private static final int MAX_QUERY_BYTES = 4_096;

    private static final int LENGTH_BYTES = 2;
    private static final int MAX_CONNECTIONS = 1_000;
    private static final int IDLE_SECONDS = 30;

    private final Channel tcp;
    private final UdpSockets udp;

    private DnsPort(Channel tcp, UdpSockets udp) {
        this.tcp = tcp;
        this.udp = udp;
    }

    /**
     * Binds the TCP and UDP sockets.
     *
     * @throws IOException if the address cannot be bound
     */
    static DnsPort open(Endpoint listen, DnsResponder responder, EventLoopGroup eventLoops, UdpSockets udp)
            throws IOException {
        AtomicInteger connections = new AtomicInteger();
        Channel tcp = bound(
                listen,
                new ServerBootstrap()
                        .group(eventLoops)
                        .channel(NioServerSocketChannel.class)
                        .childOption(ChannelOption.ALLOCATOR, SocketBufferAllocator.ofProcess())
                        .childHandler(new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel connection) {
                                opened(connection, connections, responder);
                            }
                        })
                        .bind(new InetSocketAddress(listen.host(), listen.port())));
        try {
            int port = ((InetSocketAddress) tcp.localAddress()).getPort();
            bound(listen, udp.open(new InetSocketAddress(listen.host(), port)));
            return new DnsPort(tcp, udp);
        } catch (IOException e) {
            tcp.close().awaitUninterruptibly();
            throw e;
        }
    }

    private static Channel bound(Endpoint listen, ChannelFuture binding) throws IOException {
        ChannelFuture bound = binding.awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen on the DNS address " + listen + ": " + bound.cause(), bound.cause());
        }
        return bound.channel();
    }

    private static void opened(Channel connection, AtomicInteger connections, DnsResponder responder) {
        connection.closeFuture().addListener(closed -> connections.decrementAndGet());
        if (connections.incrementAndGet() > MAX_CONNECTIONS) {
            var _ = connection.close();
            return;
        }
        connection
                .pipeline()
                .addLast(
                        new ReadTimeoutHandler(IDLE_SECONDS),
                        new LengthFieldBasedFrameDecoder(MAX_QUERY_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
                        new LengthFieldPrepender(LENGTH_BYTES),
                        new TcpHandler(responder));
    }

    /** The bound port number. */
    int port() {
        return ((InetSocketAddress) tcp.localAddress()).getPort();
    }

    @Override
    public void close() {
        udp.close();
        tcp.close().awaitUninterruptibly();
    }

    /**
     * Handles length-prefixed queries over TCP. For backpressure, it stops reading from a client that does not read its
     * responses.
     */
    private static final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
        private final DnsResponder responder;

        TcpHandler(DnsResponder responder) {
            this.responder = responder;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf query) {
            InetSocketAddress from = (InetSocketAddress) context.channel().remoteAddress();
            InetSocketAddress local = (InetSocketAddress) context.channel().localAddress();
            var _ = responder
                    .respond(ByteBufUtil.getBytes(query), from.getAddress(), local.getAddress(), false)
                    .thenAccept(response -> send(context, response));
        }

        private static void send(ChannelHandlerContext context, byte @Nullable [] response) {
            var _ = response == null
                    ? context.close()
                    : context.writeAndFlush(Unpooled.wrappedBuffer(response), context.voidPromise());
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            context.channel().config().setAutoRead(context.channel().isWritable());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
