package dev.store.server.core.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the new connections that wait for the HTTP server's event loop, which therefore keeps serving heartbeats on open connections.
 * The others wait on the loop that accepted them, where they cost almost nothing if their clients give up.
 */
final class HandoverQueue {
    static final int MAX_IN_TRANSIT = 16;
    static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /** A waiting connection reads about this much, to find out whether the end of input follows its request. */
    static final int READ_AHEAD_BYTES = 4096;

    /** A shorter read counts as this long, which bounds the number of buffers. */
    private static final int MIN_READ_BYTES = 256;

    private final AdaptiveLifoSemaphore permits;
    private final Runnable onDelay;

    /** @param onDelay called for each connection that waits long */
    HandoverQueue(Runnable onDelay, LongSupplier nanoClock) {
        this.permits = new AdaptiveLifoSemaphore(MAX_IN_TRANSIT, nanoClock);
        this.onDelay = onDelay;
    }

    /**
     * Queues an open connection whose auto-read is off. This method and {@code start} run on its event loop.
     *
     * @return the action to run when the server has taken the connection's first bytes
     */
    Runnable enter(Channel connection, Runnable start) {
        Waiter waiter = new Waiter();
        connection.pipeline().addFirst(waiter);
        var ticket = permits.acquire(() -> connection.eventLoop().execute(() -> {
            if (connection.isActive()) {
                connection.config().setAutoRead(false);
                connection.pipeline().remove(waiter);
                start.run();
            }
        }));
        AtomicBoolean left = new AtomicBoolean();
        Runnable leave = () -> {
            if (!left.getAndSet(true)) {
                permits.release(ticket);
            }
        };
        connection.closeFuture().addListener(closed -> leave.run());
        return leave;
    }

    /**
     * Closes a connection that waits too long, or whose input ends during a long wait. That client has almost certainly timed out, and its
     * request would otherwise run after its newer ones.
     */
    private final class Waiter extends ChannelInboundHandlerAdapter {
        private @Nullable Future<?> timer;
        private boolean waitedLong;
        private int bytesRead;

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            setTimer(context, AdaptiveLifoSemaphore.SHORT_WAIT, () -> {
                waitedLong = true;
                onDelay.run();
                setTimer(context, MAX_WAIT.minus(AdaptiveLifoSemaphore.SHORT_WAIT), () -> close(context));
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
            var unused = context.close();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (timer != null) {
                timer.cancel(false);
            }
        }
    }
}
