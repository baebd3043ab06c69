package dev.store.server.core.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/**
 * Tells by the first bytes of a connection whether it is gRPC's. It stands before gRPC's handlers and leaves with HTTP/2's
 * preface ("PRI * HTTP/2.0"), so that calls pay nothing for it. HTTP/1, which begins with the name of a method, takes the
 * connection away from gRPC.
 *
 * <p>gRPC greets first, which must not reach whoever speaks HTTP/1: what it writes is held until the caller has spoken.
 */
final class FirstBytes extends ChannelDuplexHandler {
    private static final String HTTP_2 = "PRI";

    private final @Nullable HttpHandover http;
    private @Nullable PendingWriteQueue greeting;
    private @Nullable ByteBuf seen;

    /** @param http serves connections that speak HTTP/1; null to leave them to gRPC, which ends them */
    FirstBytes(@Nullable HttpHandover http) {
        this.http = http;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        greeting = new PendingWriteQueue(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        ByteBuf all =
                seen == null ? bytes : ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), seen, bytes);
        seen = all;
        int same = 0;
        while (same < HTTP_2.length()
                && same < all.readableBytes()
                && all.getByte(all.readerIndex() + same) == HTTP_2.charAt(same)) {
            same++;
        }
        if (same == all.readableBytes() && same < HTTP_2.length()) {
            return;
        }
        seen = null;
        byte first = all.getByte(all.readerIndex());
        if (http != null && same < HTTP_2.length() && beginsHttp1(first)) {
            takeFromGrpc(context, all, http);
        } else {
            EarlyHalfClose.release(context.channel(), false);
            var unused = held().removeAndWriteAll();
            context.flush();
            context.pipeline().remove(this);
            context.fireChannelRead(all);
        }
    }

    /** A request begins with its method, but empty lines may precede it (RFC 9112, 2.2). */
    private static boolean beginsHttp1(byte first) {
        return (first >= 'A' && first <= 'Z') || first == '\r' || first == '\n';
    }

    private void takeFromGrpc(ChannelHandlerContext context, ByteBuf bytes, HttpHandover handover) {
        context.channel().config().setAutoRead(false);
        // As if it had been written: after a failure gRPC would close the connection, some seconds later too.
        for (ChannelPromise written = held().remove(); written != null; written = held().remove()) {
            written.trySuccess();
        }
        // gRPC sees a connection that has ended, and stops its timers.
        context.fireChannelInactive();
        ChannelPipeline pipeline = context.pipeline();
        while (pipeline.last() != this) {
            pipeline.removeLast();
        }
        pipeline.remove(this);
        handover.take(context.channel(), bytes);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        held().add(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        // Comes with the greeting, once it may go.
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (seen != null) {
            seen.release();
            seen = null;
        }
        held().removeAndFailAll(new ClosedChannelException());
    }

    private PendingWriteQueue held() {
        if (greeting == null) {
            throw new IllegalStateException("not in a pipeline");
        }
        return greeting;
    }
}
