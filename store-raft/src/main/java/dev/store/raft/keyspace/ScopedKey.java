package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes and decodes scoped keys. A scoped key is a key prefixed with its namespace and area, and is the form that the
 * state machine and the watch hub use. The area is one byte that separates the users' keys from Store's internal
 * records.
 *
 * <p>The format is {@code <namespace> 0x00 <area> <key>}. A namespace never contains a zero byte. So the keys of one
 * area of one namespace form one contiguous range, and no ordinary range request can reach outside it.
 */
public final class ScopedKey {
    /** The area of user keys. */
    public static final byte USER_AREA = 0x01;

    /** The area of the internal records of services, configuration and locks, which range requests do not show. */
    public static final byte RECORD_AREA = 0x02;

    /** The namespace of a request that names none. */
    public static final String DEFAULT_NAMESPACE = "default";

    private ScopedKey() {}

    /** The scoped form of a user's key; an empty namespace means {@value #DEFAULT_NAMESPACE}. */
    public static ByteString of(String namespace, ByteString key) {
        return of(namespace, USER_AREA, key);
    }

    static ByteString of(String namespace, byte area, ByteString key) {
        byte[] name = (namespace.isEmpty() ? DEFAULT_NAMESPACE : namespace).getBytes(StandardCharsets.US_ASCII);
        byte[] bytes = Arrays.copyOf(name, name.length + 2 + key.size());
        bytes[name.length + 1] = area;
        key.copyTo(bytes, name.length + 2);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** The prefix of all scoped keys in one area of a namespace. */
    public static ByteString prefix(String namespace, byte area) {
        return of(namespace, area, ByteString.EMPTY);
    }

    /** The namespace of a scoped key. */
    public static String namespace(ByteString scopedKey) {
        return scopedKey.substring(0, separator(scopedKey)).toString(StandardCharsets.US_ASCII);
    }

    /** The area of a scoped key. */
    public static byte area(ByteString scopedKey) {
        return scopedKey.byteAt(separator(scopedKey) + 1);
    }

    /** The key of a scoped key, without namespace and area. */
    public static ByteString key(ByteString scopedKey) {
        return scopedKey.substring(separator(scopedKey) + 2);
    }

    private static int separator(ByteString scopedKey) {
        for (int i = 0; i < scopedKey.size(); i++) {
            if (scopedKey.byteAt(i) == 0) {
                return i;
            }
        }
        throw new IllegalArgumentException("scoped key: no namespace separator in " + scopedKey);
    }
}
