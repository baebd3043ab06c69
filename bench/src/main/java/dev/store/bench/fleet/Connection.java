package dev.store.bench.fleet;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A TCP connection to a member. Like a real client, it delays writes until the TLS handshake is complete. */
abstract class Connection {
    private static final int CONNECT_TIMEOUT_MILLIS = 20_000;

    final Generator generator;
    private final List<Runnable> delayed = new ArrayList<>();
    private @Nullable Channel channel;
    private Runnable release = () -> {};
    private boolean established;
    private boolean ready;
    private boolean flushing;
    private boolean closed;

    Connection(Generator generator) {
        this.generator = generator;
    }

    abstract void addHandlers(ChannelPipeline pipeline);

    abstract boolean isIdle();

    /** Whether a real client would have sent calls on it. If not, its member counts as unreachable. */
    boolean hasCarriedCalls() {
        return ready;
    }

    /** Fails the calls in flight. */
    abstract void onClosed(StoreException cause);

    final void connect(
            String source, InetSocketAddress member, @Nullable SslContext tls, Effort effort, Runnable onClose) {
        release = onClose;
        if (generator.areAllDown()) {
            generator.loop.execute(() -> close("all members are down"));
            return;
        }
        ChannelFuture connecting = new Bootstrap()
                .group(generator.loop)
                .channel(NioSocketChannel.class)
                .disableResolver()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(member, new InetSocketAddress(source, 0));
        Channel opened = connecting.channel();
        channel = opened;
        // The listener may run at once, but the caller must first be able to start its call.
        connecting.addListener(done -> generator.loop.execute(() -> {
            if (!done.isSuccess()) {
                close(String.valueOf(done.cause()));
            } else if (!closed) {
                establish(opened, tls, effort);
            }
        }));
    }

    private void establish(Channel opened, @Nullable SslContext tls, Effort effort) {
        established = true;
        effort.connections++;
        opened.closeFuture().addListener(done -> close("the member closed the connection"));
        if (tls == null) {
            start(opened);
            return;
        }
        // Without the peer's name, no application resumes the TLS session of another.
        SslHandler handshake = tls.newHandler(opened.alloc());
        ChannelHandler untilReady = closeOnError();
        opened.pipeline().addLast(handshake, untilReady);
        handshake.handshakeFuture().addListener(done -> {
            if (done.isSuccess() && !closed) {
                effort.handshakes++;
                opened.pipeline().remove(untilReady);
                start(opened);
            }
        });
    }

    private void start(Channel opened) {
        ready = true;
        addHandlers(opened.pipeline());
        opened.pipeline().addLast(closeOnError());
        delayed.forEach(this::write);
        delayed.clear();
    }

    private ChannelHandler closeOnError() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                close(cause.toString());
            }
        };
    }

    /** Runs a write. The writes of one turn of the loop share a flush. */
    final void write(Runnable write) {
        if (!ready) {
            delayed.add(write);
        } else if (!closed) {
            write.run();
            if (!flushing) {
                flushing = true;
                generator.loop.execute(() -> {
                    flushing = false;
                    channel().flush();
                });
            }
        }
    }

    final Channel channel() {
        return Objects.requireNonNull(channel);
    }

    final boolean isEstablished() {
        return established && !closed;
    }

    final boolean isReady() {
        return ready && !closed;
    }

    final boolean isClosed() {
        return closed;
    }

    final void close(String reason) {
        if (closed) {
            return;
        }
        closed = true;
        release.run();
        if (channel != null && channel.isOpen()) {
            var _ = channel().close();
        }
        onClosed(new StoreException(hasCarriedCalls() ? ErrorCode.CONNECTION_LOST : ErrorCode.UNREACHABLE, reason));
    }
}
