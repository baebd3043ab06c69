package dev.store.server.zookeeper;

import dev.store.api.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Splits a connection's input into frames. It holds only the bytes that have arrived, never the length that a frame claims. A
 * four-letter word in place of the first length is passed on as a string.
 */
final class FrameDecoder extends ByteToMessageDecoder {
    /** A handshake has 45 bytes. */
    private static final int HANDSHAKE_BYTES = 1_024;

    private final ConnectionMemory.Account memory;
    private int heldBytes;
    private boolean first = true;
    private boolean ended;

    FrameDecoder(ConnectionMemory.Account memory) {
        this.memory = memory;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!ended && in.readableBytes() >= Integer.BYTES) {
            int length = in.getInt(in.readerIndex());
            int max = first ? HANDSHAKE_BYTES : Limits.ZOOKEEPER_REQUEST_BYTES;
            if (first && length >> 24 >= 'a' && length >> 24 <= 'z') {
                ended = true;
                out.add(in.toString(in.readerIndex(), Integer.BYTES, StandardCharsets.US_ASCII));
            } else if (length < 0 || length > max) {
                ended = true;
                throw new DecoderException("frame: " + length + " bytes (expected: at most " + max + ")");
            } else if (in.readableBytes() - Integer.BYTES >= length) {
                first = false;
                out.add(in.skipBytes(Integer.BYTES).readRetainedSlice(length));
            }
        }
        if (ended) {
            in.skipBytes(in.readableBytes());
        }
        memory.add(in.readableBytes() - (long) heldBytes);
        heldBytes = in.readableBytes();
    }
}
