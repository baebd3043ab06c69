package dev.store.raft.consensus.ratis.log;

import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * Parses the records of a Raft log segment. A segment is the header {@code RaftLog1}, then records, then zeros. A
 * record is a varint length, a {@code LogEntryProto}, and the CRC-32C of both.
 */
public final class LogRecords {
    private static final int MAX_RECORD_BYTES = 8 << 20;
    private static final int CHECKSUM_BYTES = 4;
    private static final int TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;
    private static final int INDEX_TAG = LogEntryProto.INDEX_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT;

    private final byte[] bytes;
    /** The offset after the last varint that was read. */
    private int at;

    public LogRecords(byte[] bytes) {
        this.bytes = bytes;
    }

    /** A valid record: its entry, and the offset of the next record. */
    public record Frame(LogEntryProto entry, int end) {
        public long index() {
            return entry.getIndex();
        }
    }

    /** Reads the record at an offset; null if there is none with a valid checksum. */
    @Nullable
    public Frame read(int start) {
        int end = end(start);
        if (end < 0) {
            return null;
        }
        int body = at;
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, start, end - CHECKSUM_BYTES - start);
        if ((int) checksum.getValue() != intAt(end - CHECKSUM_BYTES)) {
            return null;
        }
        try {
            byte[] entry = Arrays.copyOfRange(bytes, body, end - CHECKSUM_BYTES);
            return new Frame(LogEntryProto.parseFrom(entry), end);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    /**
     * Returns the offset of the first valid record with an index above {@code lastIndex}; -1 if there is none.
     *
     * <p>A record may start at any byte, and nearly any byte parses as a length. Computing a checksum at every offset
     * takes quadratic time in a large value. So the checksum is computed only where the record's inner lengths
     * are consistent.
     */
    int firstAfter(int from, long lastIndex) {
        for (int start = from; start < bytes.length; start++) {
            if (bytes[start] != 0 && mayBeEntryAfter(start, lastIndex)) {
                Frame frame = read(start);
                if (frame != null && frame.index() > lastIndex) {
                    return start;
                }
            }
        }
        return -1;
    }

    /** The highest index of any valid record, starting from the record at {@code start}. */
    long lastIndexFrom(int start) {
        long last = -1;
        for (int next = start; next >= 0; next = firstAfter(next, last)) {
            Frame frame = read(next);
            if (frame != null) {
                last = frame.index();
                next = frame.end();
            }
        }
        return last;
    }

    /**
     * Whether the bytes look like an entry: a term, an index above {@code lastIndex}, and one field that fills the
     * rest.
     */
    private boolean mayBeEntryAfter(int start, long lastIndex) {
        int end = end(start) - CHECKSUM_BYTES;
        if (end < 0 || at >= end || bytes[at++] != TERM_TAG || varint() < 0) {
            return false;
        }
        if (at >= end || bytes[at++] != INDEX_TAG || varint() <= lastIndex) {
            return false;
        }
        if (at >= end) {
            return at == end;
        }
        at++;
        long rest = varint();
        return rest >= 0 && at + rest == end;
    }

    /**
     * The end offset of the record at {@code start} according to its length; -1 if that is impossible. Leaves
     * {@link #at} after the length.
     */
    private int end(int start) {
        at = start;
        long length = varint();
        long end = at + length + CHECKSUM_BYTES;
        return length <= 0 || length > MAX_RECORD_BYTES || end > bytes.length ? -1 : (int) end;
    }

    /** Reads the varint at {@link #at} and advances past it; -1 if there is none. */
    private long varint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && at < bytes.length; shift += 7) {
            byte next = bytes[at++];
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return -1;
    }

    private int intAt(int place) {
        return (bytes[place] & 0xff) << 24
                | (bytes[place + 1] & 0xff) << 16
                | (bytes[place + 2] & 0xff) << 8
                | (bytes[place + 3] & 0xff);
    }
}
