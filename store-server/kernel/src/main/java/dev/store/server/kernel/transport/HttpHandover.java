package dev.store.server.kernel.transport;

import dev.store.server.kernel.admission.AdmissionQueue;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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

    /** More new connections at a time would keep the server's event loop from serving heartbeats on open ones. */
    static final int MAX_IN_TRANSIT = 16;

    private final Supplier<CompletableFuture<Channel>> listener;
    private final AdmissionQueue queue;

    /** The connections that have left the queue, and whose first bytes the server has not taken yet. */
    private final Set<Channel> inTransit = ConcurrentHashMap.newKeySet();

    /**
     * Creates a hand-over.
     *
     * @param listener supplies the HTTP server's listening channel; called for each connection, and not before the
     *     first
     */
    public HttpHandover(Supplier<CompletableFuture<Channel>> listener, AdmissionQueue queue) {
        this.queue = queue;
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
        InputBuffer input = new InputBuffer(first, () -> inTransit.remove(caller));
        caller.pipeline().addLast(input);
        caller.closeFuture().addListener(closed -> dropHandlersIfUnregistered(caller));
        var _ = listener.get()
                .whenCompleteAsync(
                        (server, failure) -> {
                            if (failure == null && caller.isActive()) {
                                enqueue(caller, () -> caller.deregister().addListener(left -> offer(caller, server)));
                            } else {
                                if (failure != null) {
                                    LOG.warn("cannot serve HTTP on the client port: {}", failure.toString());
                                }
                                end(caller);
                            }
                        },
                        caller.eventLoop());
    }

    /** The connection waits on the loop that accepted it, where it costs almost nothing if its client gives up. */
    void enqueue(Channel caller, Runnable start) {
        AbandonedRequestFilter filter = new AbandonedRequestFilter();
        caller.pipeline().addFirst(filter);
        Runnable leave = queue.add(
                caller.eventLoop(),
                AdmissionQueue.Kind.HTTP_CONNECTION,
                caller,
                () -> inTransit.size() >= MAX_IN_TRANSIT,
                () -> {
                    if (caller.isActive()) {
                        inTransit.add(caller);
                        caller.pipeline().remove(filter);
                        start.run();
                    }
                });
        caller.closeFuture().addListener(closed -> {
            leave.run();
            inTransit.remove(caller);
        });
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
        var _ = connection.close();
    }

    /**
     * Buffers input until the server's handlers are installed. One read on a TLS connection can yield several buffers.
     */
    private static final class InputBuffer extends ChannelInboundHandlerAdapter {
        private final Queue<Object> parts = new ArrayDeque<>();
        private final Runnable passedOn;

        InputBuffer(ByteBuf first, Runnable passedOn) {
            this.passedOn = passedOn;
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
            passedOn.run();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(context.channel());
        }
    }
}
