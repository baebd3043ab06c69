package dev.store.server.kernel.http;

import dev.store.server.kernel.transport.EarlyHalfClose;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Installs {@link Http1Connection} behind Armeria's HTTP/1 codec, then removes itself.
 *
 * <p>Armeria adds the codec only after it has seen four bytes, and offers no hook for that moment. This handler therefore passes on
 * exactly four bytes, which cannot be a complete request, and inserts the new handler before it passes on the rest.
 */
final class Http1Detector extends ByteToMessageDecoder {
    private static final int PROTOCOL_BYTES = 4;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused) {
        if (bytes.readableBytes() < PROTOCOL_BYTES) {
            return;
        }
        context.fireChannelRead(bytes.readRetainedSlice(PROTOCOL_BYTES));
        ChannelPipeline pipeline = context.pipeline();
        // An HTTP/2 connection has no such codec.
        ChannelHandlerContext codec = pipeline.context(CombinedChannelDuplexHandler.class);
        if (codec != null) {
            pipeline.addAfter(codec.name(), null, new Http1Connection());
        }
        EarlyHalfClose.release(context.channel(), codec != null);
        pipeline.remove(this);
    }
}
