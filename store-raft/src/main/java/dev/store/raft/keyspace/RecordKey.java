package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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
        ByteString.Output key = ByteString.newOutput(64);
        key.write(kind.letter());
        for (String part : parts) {
            if (part.indexOf('\0') >= 0) {
                throw new IllegalArgumentException("record key: a part contains a zero byte (expected: none)");
            }
            byte[] bytes = part.getBytes(StandardCharsets.UTF_8);
            key.write(bytes, 0, bytes.length);
            key.write(0);
        }
        return key.toByteString();
    }

    /** Appends a number to a key. */
    public static ByteString numbered(ByteString key, long number) {
        ByteBuffer bytes = ByteBuffer.allocate(8).putLong(number);
        bytes.flip();
        return key.concat(ByteString.copyFrom(bytes));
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
