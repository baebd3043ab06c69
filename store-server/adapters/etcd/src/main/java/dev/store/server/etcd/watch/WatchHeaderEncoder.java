package dev.store.server.etcd.watch;

import com.google.protobuf.CodedOutputStream;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.v3.ResponseHeader;
import dev.store.server.etcd.v3.WatchResponse;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Encodes the fields that precede the events in a watch response. An event goes to all watches of a stream in a row
 * with the same header, so the last header is cached. Not thread-safe.
 */
final class WatchHeaderEncoder {
    private final EtcdHeaders headers;
    private long revision = -1;
    private long term = -1;
    private byte[] header = {};

    WatchHeaderEncoder(EtcdHeaders headers) {
        this.headers = headers;
    }

    /** Encodes the header, the watch id and the fragment flag. */
    byte[] of(long watchId, long atRevision, boolean fragment) {
        byte[] common = header(atRevision);
        int size = common.length
                + (watchId == 0 ? 0 : CodedOutputStream.computeInt64Size(WatchResponse.WATCH_ID_FIELD_NUMBER, watchId))
                + (fragment ? CodedOutputStream.computeBoolSize(WatchResponse.FRAGMENT_FIELD_NUMBER, true) : 0);
        byte[] head = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        try {
            out.writeRawBytes(common);
            if (watchId != 0) {
                out.writeInt64(WatchResponse.WATCH_ID_FIELD_NUMBER, watchId);
            }
            if (fragment) {
                out.writeBool(WatchResponse.FRAGMENT_FIELD_NUMBER, true);
            }
            out.checkNoSpaceLeft();
            return head;
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
    }

    private byte[] header(long atRevision) {
        if (revision != atRevision || term != headers.term()) {
            ResponseHeader made = headers.at(atRevision);
            header = WatchResponse.newBuilder().setHeader(made).build().toByteArray();
            revision = atRevision;
            term = made.getRaftTerm();
        }
        return header;
    }
}
