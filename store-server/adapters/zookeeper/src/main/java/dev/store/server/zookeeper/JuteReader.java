package dev.store.server.zookeeper;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.DecoderException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one frame in jute, ZooKeeper's serialization format. No length is trusted beyond the bytes that have
 * arrived, which the jute library does not guarantee. All methods throw {@link DecoderException} for malformed input.
 */
final class JuteReader {
    /** The approximate memory of a decoded field, besides its bytes. */
    private static final int FIELD_BYTES = 96;

    private final ByteBuf frame;
    private long memoryBytes;

    JuteReader(ByteBuf frame) {
        this.frame = frame;
        this.memoryBytes = FIELD_BYTES + (long) frame.readableBytes();
    }

    /** The approximate memory of everything that was decoded. */
    long memoryBytes() {
        return memoryBytes;
    }

    boolean hasMore() {
        return frame.isReadable();
    }

    boolean readBoolean() {
        return require(1).readBoolean();
    }

    int readInt() {
        return require(Integer.BYTES).readInt();
    }

    long readLong() {
        return require(Long.BYTES).readLong();
    }

    @Nullable
    ByteString readBuffer() {
        memoryBytes += FIELD_BYTES;
        int length = readInt();
        if (length == -1) {
            return null;
        }
        require(length);
        byte[] bytes = new byte[length];
        frame.readBytes(bytes);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Reads a string; empty for null. */
    String readString() {
        ByteString bytes = readBuffer();
        return bytes == null ? "" : bytes.toStringUtf8();
    }

    /** Reads a vector; empty for null. */
    <T> List<T> readList(Function<JuteReader, T> element) {
        List<T> list = new ArrayList<>();
        for (int left = readInt(); left > 0; left--) {
            list.add(element.apply(this));
        }
        return list;
    }

    private ByteBuf require(int bytes) {
        if (bytes < 0 || bytes > frame.readableBytes()) {
            throw new DecoderException("a field of " + bytes + " bytes does not fit into its frame");
        }
        return frame;
    }
}
