package dev.store.server.zookeeper;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.admission.ConnectionTable;
import dev.store.server.kernel.memory.SocketBufferAllocator;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.tls.NodeTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The listener for ZooKeeper clients. Its connections count against the same limit as those of the client port. */
final class ZooKeeperPort implements AutoCloseable {
    /** The first byte of a TLS handshake. No frame and no four-letter word starts with it. */
    private static final int TLS_HANDSHAKE = 22;

    /** Thousands of clients reconnect at once when a member fails. The kernel may lower this. */
    private static final int ACCEPT_QUEUE = 4_096;

    private final Shared shared;
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
    private final Channel listener;

    /** @throws IOException if the address cannot be bound */
    ZooKeeperPort(Endpoint listen, Shared shared) throws IOException {
        this.shared = shared;
        ChannelFuture bound = new ServerBootstrap()
                .group(shared.context().threads().eventLoops())
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, ACCEPT_QUEUE)
                .childOption(ChannelOption.ALLOCATOR, SocketBufferAllocator.ofProcess())
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(new InetSocketAddress(listen.host(), listen.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on the ZooKeeper address " + listen + ": " + bound.cause(), bound.cause());
        }
        this.listener = bound.channel();
    }

    private void accept(Channel channel) {
        ConnectionTable table = shared.connectionTable();
        if (channel.remoteAddress() == null || !table.tryOpen()) {
            var _ = channel.close();
            return;
        }
        table.track(channel);
        connections.add(channel);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        ConnectionMemory.Account memory = shared.memory()
                .open(() -> channel.eventLoop()
                        .execute(() -> channel.pipeline()
                                .fireExceptionCaught(new StoreException(
                                        ErrorCode.OVERLOADED,
                                        "the memory for connections is full, and this one held most"))));
        NodeTls tls = shared.context().members().tls();
        if (tls != null) {
            channel.pipeline().addLast(new TlsSwitch(tls));
        }
        Connection connection = new Connection(shared, channel, memory);
        channel.pipeline()
                .addLast(
                        new FrameDecoder(memory),
                        new FourLetterWords(shared, connection.client(), connections::size),
                        connection);
    }

    int connections() {
        return connections.size();
    }

    /** Closes all connections, so that their clients move to another member. Their sessions continue. */
    void disconnectAll() {
        for (Channel connection : connections) {
            var _ = connection.close();
        }
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        disconnectAll();
    }

    /** Enables TLS by the first byte. The node's own detection waits for five bytes, and a four-letter word has fewer. */
    private static final class TlsSwitch extends ChannelInboundHandlerAdapter {
        private final NodeTls tls;

        TlsSwitch(NodeTls tls) {
            this.tls = tls;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
                tls.serveHttp(context.channel());
            } else if (!tls.acceptsPlaintext()) {
                bytes.release();
                throw new DecoderException("the client does not use TLS (tls.mode: require)");
            }
            context.pipeline().remove(this).fireChannelRead(bytes);
        }
    }
}
