package dev.store.server.core.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands connections that another port has accepted to the HTTP server of this process. A Netty server treats anything
 * that its listening channel reads as an accepted connection (ServerBootstrapAcceptor), so this class injects the
 * connection there.
 */
public final class HttpHandover {
    private static final Logger LOG = LoggerFactory.getLogger(HttpHandover.class);
    private static final AttributeKey<Boolean> HANDED_OVER = AttributeKey.valueOf("store-handed-over");

    private final Supplier<CompletableFuture<Channel>> listener;
    private final HandoverQueue queue;

    /**
     * Creates a hand-over.
     *
     * @param listener supplies the HTTP server's listening channel; called for each connection, and not before the
     *     first
     * @param onDelay called for each connection that waits long for the running server
     */
    public HttpHandover(Supplier<CompletableFuture<Channel>> listener, Runnable onDelay) {
        this.queue = new HandoverQueue(onDelay, System::nanoTime);
        this.listener = listener;
    }

    /**
     * Whether another port accepted the connection. It stays on that port's event loop until it is registered again.
     */
    public static boolean wasHandedOver(Channel connection) {
        return connection.hasAttr(HANDED_OVER);
    }

    /**
     * Hands a connection over.
     *
     * @param caller a connection with auto-read off and no handlers except the TLS handler
     * @param first the bytes that have already been read
     */
    void take(Channel caller, ByteBuf first) {
        caller.attr(HANDED_OVER).set(true);
        InputBuffer input = new InputBuffer(first);
        caller.pipeline().addLast(input);
        caller.closeFuture().addListener(closed -> dropHandlersIfUnregistered(caller));
        var unused = listener.get()
                .whenCompleteAsync(
                        (server, failure) -> {
                            if (failure == null && caller.isActive()) {
                                input.leaveQueue = queue.enter(
                                        caller, () -> caller.deregister().addListener(left -> offer(caller, server)));
                            } else {
                                if (failure != null) {
                                    LOG.warn("cannot serve HTTP on the client port: {}", failure.toString());
                                }
                                end(caller);
                            }
                        },
                        caller.eventLoop());
    }

    private static void offer(Channel caller, Channel server) {
        server.eventLoop()
                .submit(() -> {
                    if (!server.isActive()) {
                        return false;
                    }
                    server.pipeline().fireChannelRead(caller);
                    // The server closes the socket of a connection over its limit, without any notification.
                    return caller.isOpen();
                })
                .addListener(taken -> {
                    if (!Boolean.TRUE.equals(taken.getNow())) {
                        end(caller);
                    }
                });
    }

    /**
     * Removes the handlers, which hold buffers. Netty does this only for a connection that is registered with an event
     * loop.
     */
    private static void dropHandlersIfUnregistered(Channel closed) {
        ChannelPipeline handlers = closed.pipeline();
        while (!closed.isRegistered() && handlers.last() != null) {
            handlers.removeLast();
        }
    }

    private static void end(Channel connection) {
        var unused = connection.close();
    }

    /**
     * Buffers input until the server's handlers are installed. One read on a TLS connection can yield several buffers.
     */
    private static final class InputBuffer extends ChannelInboundHandlerAdapter {
        private final Queue<Object> parts = new ArrayDeque<>();
        private Runnable leaveQueue = () -> {};

        InputBuffer(ByteBuf first) {
            parts.add(first);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            parts.add(bytes);
        }

        @Override
        public void channelRegistered(ChannelHandlerContext context) {
            context.fireChannelRegistered();
            context.executor().execute(() -> passOn(context));
        }

        private void passOn(ChannelHandlerContext context) {
            // The server's initializer fires the registration event a second time.
            if (context.isRemoved()) {
                return;
            }
            // Enable auto-read first, because the server turns it off again when it has read enough.
            context.channel().config().setAutoRead(true);
            for (Object bytes = parts.poll(); bytes != null; bytes = parts.poll()) {
                context.fireChannelRead(bytes);
            }
            context.fireChannelReadComplete();
            if (!context.isRemoved()) {
                context.pipeline().remove(this);
            }
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            parts.forEach(ReferenceCountUtil::release);
            parts.clear();
            leaveQueue.run();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(context.channel());
        }
    }
}
