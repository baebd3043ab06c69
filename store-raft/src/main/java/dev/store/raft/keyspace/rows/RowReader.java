package dev.store.raft.keyspace.rows;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;

/**
 * Decodes a row value that {@link RowWriter} encoded. The array must not change afterwards, because decoded values
 * refer to it.
 */
public final class RowReader {
    private final byte[] bytes;
    private int at;

    public RowReader(byte[] bytes) {
        this.bytes = bytes;
    }

    public boolean hasMore() {
        return at < bytes.length;
    }

    public int tag() {
        return bytes[at++];
    }

    public long number() {
        long value = 0;
        int shift = 0;
        byte b;
        do {
            b = bytes[at++];
            value |= (long) (b & 0x7f) << shift;
            shift += 7;
        } while (b < 0);
        return value;
    }

    public String text() {
        int length = (int) number();
        String text = length == 0 ? "" : new String(bytes, at, length, StandardCharsets.UTF_8);
        at += length;
        return text;
    }

    public ByteString bytes() {
        int length = (int) number();
        ByteString value = length == 0 ? ByteString.EMPTY : UnsafeByteOperations.unsafeWrap(bytes, at, length);
        at += length;
        return value;
    }
}
