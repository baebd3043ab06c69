package dev.store.server.etcd.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.RangeResponse;
import dev.store.server.etcd.v3.ResponseHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a {@link RangeResponse} while the keys are read. A large result then costs one copy of its bytes, and no
 * message object for each key.
 */
final class RangeResponseEncoder {
    private static final int FIRST_BYTES = 512;

    /** A large response is a rope of segments, because a buffer that grows would need much more memory than its content. */
    private static final int SEGMENT_BYTES = 256 << 10;

    private final List<ByteString> segments = new ArrayList<>(1);
    private final ByteString.Output bytes = ByteString.newOutput(FIRST_BYTES);
    private final CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    private int segmentStart;

    /** Adds an entry. */
    void add(ByteString key, KeyRecord found, boolean withValue) {
        boolean value = withValue && !found.value().isEmpty();
        int size = bytesSize(KeyValue.KEY_FIELD_NUMBER, key)
                + numberSize(KeyValue.CREATE_REVISION_FIELD_NUMBER, found.createRevision())
                + numberSize(KeyValue.MOD_REVISION_FIELD_NUMBER, found.modRevision())
                + numberSize(KeyValue.VERSION_FIELD_NUMBER, found.version())
                + (value ? bytesSize(KeyValue.VALUE_FIELD_NUMBER, found.value()) : 0)
                + numberSize(KeyValue.LEASE_FIELD_NUMBER, found.leaseId());
        try {
            out.writeTag(RangeResponse.KVS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(size);
            out.writeBytes(KeyValue.KEY_FIELD_NUMBER, key);
            writeNumber(KeyValue.CREATE_REVISION_FIELD_NUMBER, found.createRevision());
            writeNumber(KeyValue.MOD_REVISION_FIELD_NUMBER, found.modRevision());
            writeNumber(KeyValue.VERSION_FIELD_NUMBER, found.version());
            if (value) {
                out.writeBytes(KeyValue.VALUE_FIELD_NUMBER, found.value());
            }
            writeNumber(KeyValue.LEASE_FIELD_NUMBER, found.leaseId());
            endFullSegment();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
    }

    /** Adds an entry that is already a message. */
    void add(KeyValue entry) {
        try {
            out.writeMessage(RangeResponse.KVS_FIELD_NUMBER, entry);
            endFullSegment();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
    }

    private void endFullSegment() throws IOException {
        if (out.getTotalBytesWritten() - segmentStart >= SEGMENT_BYTES) {
            endSegment();
        }
    }

    private void endSegment() throws IOException {
        out.flush();
        segments.add(bytes.toByteString());
        bytes.reset();
        segmentStart = out.getTotalBytesWritten();
    }

    /**
     * Finishes the response. The header comes last, which protobuf allows (see "Field order" in its encoding guide).
     *
     * @param more whether the limit left entries out
     * @param count the number of all keys in the range
     */
    ByteString finish(ResponseHeader header, boolean more, long count) {
        try {
            out.writeMessage(RangeResponse.HEADER_FIELD_NUMBER, header);
            if (more) {
                out.writeBool(RangeResponse.MORE_FIELD_NUMBER, true);
            }
            writeNumber(RangeResponse.COUNT_FIELD_NUMBER, count);
            endSegment();
            return ByteString.copyFrom(segments);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
    }

    private static int bytesSize(int field, ByteString value) {
        return CodedOutputStream.computeBytesSize(field, value);
    }

    private static int numberSize(int field, long value) {
        return value == 0 ? 0 : CodedOutputStream.computeInt64Size(field, value);
    }

    private void writeNumber(int field, long value) throws IOException {
        if (value != 0) {
            out.writeInt64(field, value);
        }
    }
}
