package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.consensus.proposal.Proposer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.handler.codec.LengthFieldBasedFrameDecoder;

/**
 * The wire format of a replication link: a connection to the Raft port that carries AppendEntries messages without gRPC (ADR 0029).
 *
 * <p>The leader sends {@link #PREFACE} and one byte, {@link #PLAIN} or {@link #TLS}. After that, and within TLS if chosen, both sides
 * send frames: a length of four bytes, big-endian, and a message of Ratis. The follower first sends an empty frame. It replies to each
 * request that has entries. A request without entries only announces a commit index, and gets no reply.
 */
final class LinkProtocol {
    /** Starts with a byte that starts neither HTTP/2 nor TLS. The last character is the version. */
    static final String PREFACE = "store-link/1";

    static final byte PLAIN = 'P';
    static final byte TLS = 'T';

    /** A request has one entry. */
    static final int MAX_FRAME_BYTES = Proposer.ENTRY_LIMIT_BYTES + (64 << 10);

    private LinkProtocol() {}

    static ByteBuf preface(boolean tls) {
        return Unpooled.buffer()
                .writeBytes(PREFACE.getBytes(StandardCharsets.US_ASCII))
                .writeByte(tls ? TLS : PLAIN);
    }

    /** Returns a handler that passes on the message of each frame as a buffer. */
    static ChannelHandler frameDecoder() {
        return new LengthFieldBasedFrameDecoder(MAX_FRAME_BYTES, 0, Integer.BYTES, 0, Integer.BYTES);
    }

    /** Copies a message out of its pooled buffer. */
    static byte[] bytes(ByteBuf message) {
        return ByteBufUtil.getBytes(message);
    }

    static ByteBuf frame(ByteBufAllocator allocator, MessageLite message) {
        int size = message.getSerializedSize();
        ByteBuf frame = allocator.directBuffer(Integer.BYTES + size).writeInt(size);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(frame.internalNioBuffer(Integer.BYTES, size));
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            frame.release();
            throw new UncheckedIOException("a message is larger than its serialized size", e);
        }
        return frame.writerIndex(Integer.BYTES + size);
    }
}
