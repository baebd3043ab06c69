package dev.store.raft.keyspace.rows;

import com.google.protobuf.ByteString;
import dev.store.raft.storage.OrderedStore;
import java.util.Arrays;

/**
 * The key layout of the RocksDB rows that store the keyspace. This is a stored format.
 *
 * <p>The first byte names the table, so each table is one contiguous key range:
 *
 * <ul>
 *   <li>{@code a} lease attachment: lease id, scoped key
 *   <li>{@code c} current record: scoped key
 *   <li>{@code d} stored result for deduplication: client id, sequence
 *   <li>{@code h} history index: escaped scoped key, revision descending; it has no value and points to the revision
 *       log
 *   <li>{@code l} lease: id
 *   <li>{@code m} metadata: name
 *   <li>{@code r} revision log: revision, scoped key
 *   <li>{@code s} client session: client id
 * </ul>
 *
 * <p>Numbers are eight bytes, big-endian, so that they sort in byte order.
 */
@SuppressWarnings("MutablePublicArray") // Row keys are passed to RocksDB as arrays, and never modified.
public final class Rows {
    public static final byte[] META_STATE = {'m', 's'};
    public static final byte[] META_PHYSICAL = {'m', 'p'};
    public static final byte[] META_FORMAT = {'m', 'f'};
    public static final byte[] META_INCARNATION = {'m', 'i'};
    public static final byte[] META_IMPORTS = {'m', 'j'};

    private Rows() {}

    public static byte[] current(ByteString scopedKey) {
        return tabled('c', scopedKey);
    }

    public static ByteString keyOfCurrent(byte[] row) {
        return ByteString.copyFrom(row, 1, row.length - 1);
    }

    public static byte[] revision(long revision, ByteString scopedKey) {
        byte[] row = new byte[9 + scopedKey.size()];
        row[0] = OrderedStore.LOG;
        putLong(row, 1, revision);
        scopedKey.copyTo(row, 9);
        return row;
    }

    /** The first possible row of a revision, which is also the end of the previous revision. */
    public static byte[] revisionStart(long revision) {
        byte[] row = new byte[9];
        row[0] = OrderedStore.LOG;
        putLong(row, 1, revision);
        return row;
    }

    public static long revisionOf(byte[] revisionRow) {
        return getLong(revisionRow, 1);
    }

    public static ByteString keyOfRevision(byte[] revisionRow) {
        return ByteString.copyFrom(revisionRow, 9, revisionRow.length - 9);
    }

    /** The history row of a key at a revision. The rows of one key are adjacent, latest first. */
    public static byte[] history(ByteString scopedKey, long revision) {
        byte[] row = escaped(scopedKey, 10);
        int at = row.length - 10;
        row[at] = 0;
        row[at + 1] = 0;
        putLong(row, at + 2, ~revision);
        return row;
    }

    /** The lower bound for the history rows of this key and all later keys, whether or not the key has any. */
    public static byte[] historyStart(ByteString scopedKey) {
        return escaped(scopedKey, 0);
    }

    /** The smallest row key after all history rows of a key. */
    public static byte[] historyEnd(ByteString scopedKey) {
        byte[] row = escaped(scopedKey, 2);
        row[row.length - 2] = 0;
        row[row.length - 1] = 1;
        return row;
    }

    public static long revisionOfHistory(byte[] historyRow) {
        return ~getLong(historyRow, historyRow.length - 8);
    }

    public static ByteString keyOfHistory(byte[] historyRow) {
        byte[] key = new byte[historyRow.length];
        int size = 0;
        int end = historyRow.length - 10;
        for (int i = 1; i < end; i++) {
            key[size++] = historyRow[i];
            if (historyRow[i] == 0) {
                i++;
            }
        }
        return ByteString.copyFrom(key, 0, size);
    }

    /** Whether two history rows belong to the same key. */
    public static boolean sameKeyOfHistory(byte[] one, byte[] other) {
        return Arrays.equals(one, 0, one.length - Long.BYTES, other, 0, other.length - Long.BYTES);
    }

    public static byte[] lease(long leaseId) {
        return numbered('l', leaseId);
    }

    public static long idOfLease(byte[] leaseRow) {
        return getLong(leaseRow, 1);
    }

    public static byte[] attachment(long leaseId, ByteString scopedKey) {
        byte[] row = new byte[9 + scopedKey.size()];
        row[0] = 'a';
        putLong(row, 1, leaseId);
        scopedKey.copyTo(row, 9);
        return row;
    }

    public static byte[] attachmentsStart(long leaseId) {
        return numbered('a', leaseId);
    }

    public static ByteString keyOfAttachment(byte[] row) {
        return ByteString.copyFrom(row, 9, row.length - 9);
    }

    public static byte[] session(long clientId) {
        return numbered('s', clientId);
    }

    public static byte[] result(long clientId, long sequence) {
        byte[] row = new byte[17];
        row[0] = 'd';
        putLong(row, 1, clientId);
        putLong(row, 9, sequence);
        return row;
    }

    /** The first possible row of a table. With the next letter, it is the end of the table. */
    public static byte[] table(char table) {
        return new byte[] {(byte) table};
    }

    /** The eight-byte number after the table's letter. */
    public static long number(byte[] row) {
        return getLong(row, 1);
    }

    private static byte[] tabled(char table, ByteString key) {
        byte[] row = new byte[1 + key.size()];
        row[0] = (byte) table;
        key.copyTo(row, 1);
        return row;
    }

    private static byte[] numbered(char table, long number) {
        byte[] row = new byte[9];
        row[0] = (byte) table;
        putLong(row, 1, number);
        return row;
    }

    /** Escapes zero bytes as 00 ff, so that 00 00 can terminate a key without changing the sort order. */
    private static byte[] escaped(ByteString key, int room) {
        int zeros = 0;
        for (int i = 0; i < key.size(); i++) {
            if (key.byteAt(i) == 0) {
                zeros++;
            }
        }
        byte[] row = new byte[1 + key.size() + zeros + room];
        int at = 0;
        row[at++] = 'h';
        for (int i = 0; i < key.size(); i++) {
            byte b = key.byteAt(i);
            row[at++] = b;
            if (b == 0) {
                row[at++] = (byte) 0xff;
            }
        }
        return row;
    }

    static boolean startsWith(byte[] row, byte[] prefix) {
        return row.length >= prefix.length && Arrays.equals(row, 0, prefix.length, prefix, 0, prefix.length);
    }

    public static void putLong(byte[] bytes, int at, long value) {
        for (int i = 0; i < 8; i++) {
            bytes[at + i] = (byte) (value >>> (56 - 8 * i));
        }
    }

    public static long getLong(byte[] bytes, int at) {
        long value = 0;
        for (int i = 0; i < 8; i++) {
            value = value << 8 | (bytes[at + i] & 0xff);
        }
        return value;
    }
}
