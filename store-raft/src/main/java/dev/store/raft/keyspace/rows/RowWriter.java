package dev.store.raft.keyspace.rows;

import com.google.protobuf.ByteString;
import dev.store.raft.storage.RowCache;
import dev.store.raft.storage.WriteBatchBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Encodes the value of a row: numbers as varints, and bytes and strings with a length prefix. */
public final class RowWriter {
    private byte[] bytes;
    private int size;

    public RowWriter(int expectedBytes) {
        this.bytes = new byte[expectedBytes];
    }

    public RowWriter tag(int tag) {
        ensure(1);
        bytes[size++] = (byte) tag;
        return this;
    }

    public RowWriter number(long value) {
        ensure(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes[size++] = (byte) ((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
        return this;
    }

    public RowWriter text(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        number(utf8.length);
        ensure(utf8.length);
        System.arraycopy(utf8, 0, bytes, size, utf8.length);
        size += utf8.length;
        return this;
    }

    public RowWriter bytes(ByteString value) {
        number(value.size());
        ensure(value.size());
        value.copyTo(bytes, size);
        size += value.size();
        return this;
    }

    public byte[] done() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    /** Adds the encoded value to a write batch under a key, and resets the buffer for the next value. */
    public void put(WriteBatchBuffer batch, byte[] key) {
        batch.put(key, bytes, size);
        size = 0;
    }

    /** Adds the encoded value to a cache under a key, and resets the buffer for the next value. */
    public void put(RowCache cache, byte[] key) {
        cache.put(key, bytes, size);
        size = 0;
    }

    private void ensure(int more) {
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
        }
    }
}
