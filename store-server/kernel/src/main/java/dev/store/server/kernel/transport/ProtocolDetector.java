package dev.store.server.kernel.transport;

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
 * Detects from the first bytes of a connection whether it speaks gRPC or HTTP/1. It sits before gRPC's handlers and
 * removes itself on the HTTP/2 preface ("PRI * HTTP/2.0"), so it costs calls nothing. An HTTP/1 connection, which
 * starts with a method name, is handed over to the HTTP server.
 *
 * <p>gRPC sends its settings frame first, and an HTTP/1 client must not receive it. Writes are therefore buffered until
 * the client has sent its first bytes.
 */
final class ProtocolDetector extends ChannelDuplexHandler {
    private static final String HTTP_2 = "PRI";

    private final @Nullable HttpHandover http;
    private @Nullable PendingWriteQueue pendingWrites;
    private @Nullable ByteBuf seen;

    /**
     * @param http serves HTTP/1 connections; null to leave them to gRPC, which closes them
     */
    ProtocolDetector(@Nullable HttpHandover http) {
        this.http = http;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        pendingWrites = new PendingWriteQueue(context);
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
            var _ = held().removeAndWriteAll();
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
        // Report the writes as successful. After a failed write gRPC would close the connection, even seconds later.
        for (ChannelPromise written = held().remove(); written != null; written = held().remove()) {
            written.trySuccess();
        }
        // gRPC sees a closed connection, and stops its timers.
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
        // The flush happens when the buffered writes are released.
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
        if (pendingWrites == null) {
            throw new IllegalStateException("not in a pipeline");
        }
        return pendingWrites;
    }
}
