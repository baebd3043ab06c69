package dev.store.raft.keyspace.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;

/**
 * A byte string with a well-distributed hash code, for use as a key in hash tables.
 *
 * <p>{@link ByteString#hashCode} is a polynomial in 31, so sequential binary keys collide by the dozen. This class uses
 * FNV-1a (Fowler, Noll, Vo), with a final mix so that the low bits depend on all bits. Keys are comparable, so that a
 * {@code ConcurrentHashMap} searches a bucket of deliberately colliding keys as a tree. The bytes are copied into an
 * array, because {@code ByteString} compares byte by byte, and arrays are compared by whole words.
 */
final class HashedKey implements Comparable<HashedKey> {
    private static final int FNV_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    private final byte[] bytes;
    private final int hash;

    HashedKey(ByteString bytes) {
        this.bytes = bytes.toByteArray();
        int h = FNV_BASIS;
        for (byte b : this.bytes) {
            h = (h ^ (b & 0xff)) * FNV_PRIME;
        }
        h ^= h >>> 15;
        h *= 0x2c1b3c6d;
        this.hash = h ^ (h >>> 13);
    }

    ByteString bytes() {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HashedKey key && key.hash == hash && Arrays.equals(key.bytes, bytes);
    }

    @Override
    public int compareTo(HashedKey other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }
}
