package dev.store.server.kernel.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Delays a TCP half-close until the connection's protocol is known. It must be the first handler of the pipeline.
 *
 * <p>An HTTP/1 client may send its request and close its sending side at once. The end of input can then arrive while
 * the TLS handshake or the hand-over to the HTTP server is still in progress, and Netty would close the connection with
 * the request unread.
 */
public final class EarlyHalfClose extends ChannelInboundHandlerAdapter {
    /** A half-closed connection whose protocol is still unknown after this time is closed. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private volatile boolean hasRead;
    private volatile boolean inputClosed;

    private EarlyHalfClose() {}

    /** Adds the handler to a new connection, after the TLS handler has been added. */
    public static void install(Channel connection) {
        connection.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        connection.pipeline().addFirst(new EarlyHalfClose());
    }

    /**
     * Removes the handler once the protocol is known. Must be called on the connection's event loop.
     *
     * @param http1 whether the pipeline now handles half-closed connections; otherwise the end of input closes the connection
     */
    public static void release(Channel connection, boolean http1) {
        connection.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, http1);
        EarlyHalfClose held = connection.pipeline().get(EarlyHalfClose.class);
        if (held == null) {
            return;
        }
        connection.pipeline().remove(held);
        if (held.inputClosed) {
            // The bytes that are being decoded right now must go first.
            connection.eventLoop().execute(() -> {
                if (http1) {
                    connection.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
                } else {
                    var _ = connection.close();
                }
            });
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        hasRead = true;
        context.fireChannelRead(bytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputClosed = true;
            Runnable closeUnlessReleased = () -> {
                if (!context.isRemoved()) {
                    var _ = context.close();
                }
            };
            var _ = context.executor()
                    .schedule(closeUnlessReleased, hasRead ? TIMEOUT.toMillis() : 0, TimeUnit.MILLISECONDS);
        } else if (!(event instanceof ChannelInputShutdownReadComplete)) {
            context.fireUserEventTriggered(event);
        }
    }
}
