package dev.store.server.kernel.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection that waits too long for the HTTP server, or whose input ends during a long wait. That client has almost certainly
 * timed out, and its request would otherwise run after its newer ones. The connection's auto-read must be off.
 */
final class AbandonedRequestFilter extends ChannelInboundHandlerAdapter {
    /** A client may half-close its connection after its request, so the end of input means nothing during a shorter wait. */
    static final Duration LONG_WAIT = Duration.ofSeconds(1);

    /** A waiting connection reads about this much, to find out whether the end of input follows its request. */
    static final int READ_AHEAD_BYTES = 4096;

    /** A shorter read counts as this long, which bounds the number of buffers. */
    private static final int MIN_READ_BYTES = 256;

    private @Nullable Future<?> timer;
    private boolean waitedLong;
    private int bytesRead;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        setTimer(context, LONG_WAIT, () -> {
            waitedLong = true;
            setTimer(context, ConnectionTriage.LONGEST_WAIT.minus(LONG_WAIT), () -> close(context));
            if (context.channel() instanceof DuplexChannel socket && socket.isInputShutdown()) {
                close(context);
            } else {
                context.channel().config().setAutoRead(true);
            }
        });
    }

    private void setTimer(ChannelHandlerContext context, Duration delay, Runnable task) {
        timer = context.executor().schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        // A receive buffer can be much larger than its content.
        ByteBuf received = (ByteBuf) bytes;
        ByteBuf copy = received.copy();
        received.release();
        bytesRead += Math.max(MIN_READ_BYTES, copy.readableBytes());
        if (bytesRead > READ_AHEAD_BYTES) {
            context.channel().config().setAutoRead(false);
        }
        context.fireChannelRead(copy);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (waitedLong && event instanceof ChannelInputShutdownEvent) {
            close(context);
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(false);
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
