package dev.store.server.kernel.tls;

import dev.store.server.kernel.admission.Lane;
import dev.store.server.testing.EventLoops;
import dev.store.server.testing.TestProduct;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.pkitesting.X509Bundle;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** A port with the TLS of a node's client port, which echoes what it receives. Its clients use the JDK's TLS. */
final class EchoPort implements AutoCloseable {
    /** The server's side of a handshake: the client's certificate, or the failure as the node would log it. */
    record Handshake(
            SSLEngine engine,
            @Nullable PeerCertificate client,
            @Nullable String failure) {}

    final NodeTls tls;
    volatile Lane lane = Lane.CLIENT;

    private final EventLoops loops = new EventLoops();
    private final BlockingQueue<Handshake> handshakes = new LinkedBlockingQueue<>();
    private final Channel listener;

    EchoPort(Map<String, String> settings) {
        tls = Objects.requireNonNull(NodeTls.open(TestProduct.settings(settings).tls(), "n1"));
        listener = new ServerBootstrap()
                .group(loops.group())
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        lane.mark(connection);
                        tls.serveGrpc(connection);
                        connection.pipeline().addLast(new Echo());
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
    }

    private final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            var _ = context.writeAndFlush(bytes);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent done) {
                handshakes.add(new Handshake(
                        context.pipeline().get(SslHandler.class).engine(),
                        done.isSuccess() ? NodeTls.clientCertificate(context.channel()) : null,
                        done.isSuccess() ? null : TlsConnections.describe(done.cause())));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }

    /** Connects without beginning the handshake. */
    SSLSocket connect(X509Bundle trusted, @Nullable X509Bundle own) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                own == null ? null : own.toKeyManagerFactory().getKeyManagers(),
                new TrustManager[] {trusted.toTrustManager()},
                null);
        InetSocketAddress address = (InetSocketAddress) listener.localAddress();
        Socket socket = new AlertReadingSocket();
        socket.connect(address);
        return (SSLSocket) context.getSocketFactory().createSocket(socket, "127.0.0.1", address.getPort(), true);
    }

    /** Ignores failed writes, so that a refused client always gets to read the server's alert. */
    private static final class AlertReadingSocket extends Socket {
        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) {
                    try {
                        out.write(bytes, offset, length);
                    } catch (IOException e) {
                        // The next read reports why.
                    }
                }
            };
        }
    }

    /** Waits for the end of the next handshake. */
    Handshake next() throws InterruptedException {
        return handshakes.take();
    }

    /** Whether a byte comes back. */
    static boolean echoes(SSLSocket socket) throws IOException {
        socket.getOutputStream().write(1);
        return socket.getInputStream().read() == 1;
    }

    @Override
    public void close() {
        listener.close().syncUninterruptibly();
        loops.close();
        tls.close();
    }
}
