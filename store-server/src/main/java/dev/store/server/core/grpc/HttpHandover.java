package dev.store.server.core.grpc;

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
 * Gives connections that another port has accepted to the HTTP server of this process. A server of Netty takes whatever its
 * listening channel reads as a connection that it has accepted (ServerBootstrapAcceptor), so one is put there.
 */
public final class HttpHandover {
    private static final Logger LOG = LoggerFactory.getLogger(HttpHandover.class);
    private static final AttributeKey<Boolean> BROUGHT = AttributeKey.valueOf("store-handed-over");

    private final Supplier<CompletableFuture<Channel>> listener;

    /**
     * Makes one.
     *
     * @param listener the channel on which the HTTP server listens; asked for with each connection, and not before the first
     */
    public HttpHandover(Supplier<CompletableFuture<Channel>> listener) {
        this.listener = listener;
    }

    /** Whether a connection was accepted by another port. Its event loop is that port's until it is registered anew. */
    public static boolean hasBrought(Channel connection) {
        return connection.hasAttr(BROUGHT);
    }

    /**
     * Takes a connection over.
     *
     * @param caller reads nothing by itself, and has no handlers but that of TLS
     * @param first what was read of it already
     */
    void take(Channel caller, ByteBuf first) {
        caller.attr(BROUGHT).set(true);
        caller.pipeline().addLast(new Held(first));
        caller.closeFuture().addListener(closed -> dropHandlersIfUnregistered(caller));
        var unused = listener.get()
                .whenCompleteAsync(
                        (server, failure) -> {
                            if (failure == null && caller.isActive()) {
                                caller.deregister().addListener(left -> offer(caller, server));
                            } else {
                                if (failure != null) {
                                    LOG.warn("HTTP on the client port is not served: {}", failure.toString());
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
                    // One that is too many has its socket closed, of which nobody is told.
                    return caller.isOpen();
                })
                .addListener(taken -> {
                    if (!Boolean.TRUE.equals(taken.getNow())) {
                        end(caller);
                    }
                });
    }

    /** Netty does it only for a connection that has an event loop; handlers hold buffers. */
    private static void dropHandlersIfUnregistered(Channel closed) {
        ChannelPipeline handlers = closed.pipeline();
        while (!closed.isRegistered() && handlers.last() != null) {
            handlers.removeLast();
        }
    }

    private static void end(Channel connection) {
        var unused = connection.close();
    }

    /** Keeps what is read until the server's handlers are there: one read of an encrypted connection brings several parts. */
    private static final class Held extends ChannelInboundHandlerAdapter {
        private final Queue<Object> parts = new ArrayDeque<>();

        Held(ByteBuf first) {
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
            // The server's initializer tells of the registration once more.
            if (context.isRemoved()) {
                return;
            }
            // First, as the server turns it off again when it has enough.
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
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(context.channel());
        }
    }
}
