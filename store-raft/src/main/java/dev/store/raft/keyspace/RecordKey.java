package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes the keys of internal records, in which Store keeps data such as service instances, configuration
 * and lock queues. The keys are relative to a namespace's record area, a key range that is separate from the users'
 * keys.
 *
 * <p>A key is the letter of its kind, then each part followed by a zero byte. Some kinds add an eight-byte big-endian
 * number. Parts contain no zero byte. So the records with the same leading parts form one key range, and no name is
 * accidentally a prefix of another.
 */
public final class RecordKey {
    private RecordKey() {}

    /**
     * The key of the record with these parts. It is also the prefix of all records with these leading parts.
     *
     * @throws IllegalArgumentException if a part contains a zero byte; requests are validated earlier
     */
    public static ByteString of(RecordKind kind, String... parts) {
        byte[] key = {kind.letter()};
        for (String part : parts) {
            if (part.indexOf('\0') >= 0) {
                throw new IllegalArgumentException("record key: a part contains a zero byte (expected: none)");
            }
            byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
            int start = key.length;
            key = Arrays.copyOf(key, start + bytes.length + 1);
            System.arraycopy(bytes, 0, key, start, bytes.length);
        }
        return UnsafeByteOperations.unsafeWrap(key);
    }

    /** Appends a number to a key. */
    public static ByteString numbered(ByteString key, long number) {
        byte[] bytes = new byte[key.size() + Long.BYTES];
        key.copyTo(bytes, 0);
        ByteBuffer.wrap(bytes).putLong(key.size(), number);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** The number at the end of a key. */
    public static long number(ByteString key) {
        return key.substring(key.size() - 8).asReadOnlyByteBuffer().getLong();
    }

    /** The first parts of a key. */
    public static List<String> parts(ByteString key, int count) {
        List<String> parts = new ArrayList<>(count);
        int start = 1;
        for (int i = start; i < key.size() && parts.size() < count; i++) {
            if (key.byteAt(i) == 0) {
                parts.add(key.substring(start, i).toStringUtf8());
                start = i + 1;
            }
        }
        if (parts.size() < count) {
            throw new IllegalArgumentException("record key: " + parts.size() + " parts (expected: " + count + ")");
        }
        return parts;
    }
}
