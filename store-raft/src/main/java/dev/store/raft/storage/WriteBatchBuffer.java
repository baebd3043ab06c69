package dev.store.raft.storage;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * A write batch that is built in Java in RocksDB's serialized format, so that the whole batch crosses into native code
 * in one call.
 *
 * <p>The format is that of RocksDB's {@code write_batch.cc}, stable since LevelDB. The header is an 8-byte sequence
 * number (zero) and a 4-byte count. Each row is a tag (1 put, 0 delete), the key's length as a varint, and the key; a
 * put adds the value in the same way. Integers are little-endian. A row outside the default column family has another
 * tag (5 put, 4 delete), and the family's id as a varint before its key. These are inserted only at the end, so that
 * equal rows give equal bytes in any family.
 *
 * <p>A very large batch is kept in several compressed pieces. A deletion of half a million keys writes each key three
 * times, and would otherwise fill the heap.
 */
public final class WriteBatchBuffer {
    private static final int HEADER_BYTES = 12;
    private static final int COUNT_OFFSET = 8;
    private static final byte TAG_DELETE = 0;
    private static final byte TAG_PUT = 1;
    private static final byte TAG_DELETE_IN_FAMILY = 4;
    private static final byte TAG_PUT_IN_FAMILY = 5;
    /** The highest column family id that is a one-byte varint. */
    private static final int MAX_FAMILY_ID = 0x7f;

    /** A piece that reaches this size is compressed, and a new piece begins. */
    static final int PIECE_BYTES = 8 << 20;

    private byte[] image = new byte[1024];
    private int size = HEADER_BYTES;
    private int count;
    /** The pieces before the current one. Only the largest batches have any. */
    private final Deque<Piece> before = new ArrayDeque<>(0);

    private int countBefore;
    private long bytesBefore;
    /** The checksum of the rows in those pieces. */
    private final CRC32C checksumBefore = new CRC32C();
    /** The offsets of the revision log's rows. */
    private int[] logRowsAt = new int[64];

    private int logRows;

    /** A finished, compressed piece. It is decompressed only while it is being read. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or exposed.
    private record Piece(byte[] deflated, int size, int count) {
        static Piece of(byte[] image, int size, int count) {
            Deflater deflater = new Deflater(Deflater.BEST_SPEED);
            try {
                deflater.setInput(image, 0, size);
                deflater.finish();
                byte[] deflated = new byte[size / 4];
                int length = deflater.deflate(deflated);
                while (!deflater.finished()) {
                    deflated = Arrays.copyOf(deflated, deflated.length * 2);
                    length += deflater.deflate(deflated, length, deflated.length - length);
                }
                return new Piece(Arrays.copyOf(deflated, length), size, count);
            } finally {
                deflater.end();
            }
        }

        byte[] image() {
            Inflater inflater = new Inflater();
            try {
                byte[] image = new byte[size];
                inflater.setInput(deflated);
                int length = inflater.inflate(image);
                if (length != size) {
                    throw new IllegalStateException("piece: " + length + " bytes (expected: " + size + ")");
                }
                return image;
            } catch (DataFormatException e) {
                throw new IllegalStateException("piece: cannot be decompressed", e);
            } finally {
                inflater.end();
            }
        }
    }

    /** Empties the batch for reuse. */
    public void clear() {
        // A rare huge batch must not retain its buffer forever.
        if (image.length > 4 * 1024 * 1024) {
            image = new byte[1024];
            logRowsAt = new int[64];
        }
        size = HEADER_BYTES;
        count = 0;
        logRows = 0;
        before.clear();
        countBefore = 0;
        bytesBefore = 0;
        checksumBefore.reset();
    }

    /** Adds a put. */
    public void put(byte[] key, byte[] value) {
        put(key, value, value.length);
    }

    /** Adds a put whose value is the first bytes of an array. */
    public void put(byte[] key, byte[] value, int valueBytes) {
        ensure(key.length + valueBytes + 11);
        begin(TAG_PUT, key);
        bytes(value, valueBytes);
    }

    /** Adds a deletion. */
    public void delete(byte[] key) {
        ensure(key.length + 6);
        begin(TAG_DELETE, key);
    }

    private void endPiece() {
        checksumBefore.update(image, HEADER_BYTES, size - HEADER_BYTES);
        before.addLast(Piece.of(image, size, count));
        countBefore += count;
        bytesBefore += size - HEADER_BYTES;
        size = HEADER_BYTES;
        count = 0;
        logRows = 0;
    }

    private void begin(byte tag, byte[] key) {
        if (key.length > 0 && key[0] == OrderedStore.LOG) {
            if (logRows == logRowsAt.length) {
                logRowsAt = Arrays.copyOf(logRowsAt, logRows * 2);
            }
            logRowsAt[logRows++] = size;
        }
        image[size++] = tag;
        bytes(key, key.length);
        count++;
    }

    /** The number of puts and deletions. */
    public int count() {
        return countBefore + count;
    }

    /** The uncompressed size of the batch in bytes. */
    public long sizeBytes() {
        return bytesBefore + size;
    }

    /** Whether the rows are in one piece. */
    public boolean isOnePiece() {
        return before.isEmpty();
    }

    /** The CRC-32C of the rows so far. The same rows in the same order give the same checksum. */
    public int checksum() {
        if (!isOnePiece()) {
            if (count > 0) {
                endPiece();
            }
            return (int) checksumBefore.getValue();
        }
        CRC32C crc = new CRC32C();
        crc.update(image, HEADER_BYTES, size - HEADER_BYTES);
        return (int) crc.getValue();
    }

    /**
     * Serializes a batch that is in one piece.
     *
     * @param logFamily the id of the column family of the {@linkplain OrderedStore#LOG revision log}
     */
    public byte[] toByteArray(int logFamily) {
        if (logFamily < 0 || logFamily > MAX_FAMILY_ID) {
            throw new IllegalArgumentException(
                    "column family: " + logFamily + " (expected: 0 to " + MAX_FAMILY_ID + ")");
        }
        if (!isOnePiece()) {
            throw new IllegalStateException("image: " + (before.size() + 1) + " pieces (expected: one)");
        }
        byte[] finished = new byte[size + logRows];
        for (int i = 0; i < 4; i++) {
            image[COUNT_OFFSET + i] = (byte) (count >>> (8 * i));
        }
        int from = 0;
        for (int i = 0; i < logRows; i++) {
            int row = logRowsAt[i];
            System.arraycopy(image, from, finished, from + i, row - from);
            finished[row + i] = image[row] == TAG_PUT ? TAG_PUT_IN_FAMILY : TAG_DELETE_IN_FAMILY;
            finished[row + i + 1] = (byte) logFamily;
            from = row + 1;
        }
        System.arraycopy(image, from, finished, from + logRows, size - from);
        return finished;
    }

    /** Passes each write to a visitor, in order. */
    public void forEach(Visitor visitor) {
        before.forEach(piece -> visit(piece.image(), piece.count, visitor));
        visit(image, count, visitor);
    }

    /**
     * Passes each write to a visitor, in order, and frees each piece once it is visited. The batch is empty afterwards.
     */
    public void drainTo(Visitor visitor) {
        for (Piece piece = before.pollFirst(); piece != null; piece = before.pollFirst()) {
            visit(piece.image(), piece.count, visitor);
        }
        visit(image, count, visitor);
        clear();
    }

    private static void visit(byte[] image, int count, Visitor visitor) {
        int[] at = {HEADER_BYTES};
        for (int i = 0; i < count; i++) {
            byte tag = image[at[0]++];
            byte[] key = readBytes(image, at);
            if (tag == TAG_PUT) {
                visitor.put(key, readBytes(image, at));
            } else {
                visitor.delete(key);
            }
        }
    }

    private static byte[] readBytes(byte[] image, int[] at) {
        int length = 0;
        int shift = 0;
        byte b;
        do {
            b = image[at[0]++];
            length |= (b & 0x7f) << shift;
            shift += 7;
        } while (b < 0);
        byte[] bytes = Arrays.copyOfRange(image, at[0], at[0] + length);
        at[0] += length;
        return bytes;
    }

    private void bytes(byte[] bytes, int length) {
        int rest = length;
        while (rest >= 0x80) {
            image[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        image[size++] = (byte) rest;
        System.arraycopy(bytes, 0, image, size, length);
        size += length;
    }

    private void ensure(int more) {
        if (size >= PIECE_BYTES) {
            endPiece();
        }
        if (size + more > image.length) {
            image = Arrays.copyOf(image, Math.max(image.length * 2, size + more));
        }
    }

    /** Receives the writes of a batch. */
    public interface Visitor {
        void put(byte[] key, byte[] value);

        void delete(byte[] key);
    }
}
