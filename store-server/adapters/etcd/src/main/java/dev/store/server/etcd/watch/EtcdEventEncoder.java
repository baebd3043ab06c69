package dev.store.server.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.watch.EncodedList;
import dev.store.raft.watch.EventEncoding;
import dev.store.server.etcd.protocol.EtcdKeyValues;
import dev.store.server.etcd.v3.Event;
import dev.store.server.etcd.v3.KeyValue;
import java.util.ArrayList;
import java.util.List;

/** Encodes watch events in etcd's format. */
public final class EtcdEventEncoder {
    static final EventEncoding ENCODING = EtcdEventEncoder::encode;

    private EtcdEventEncoder() {}

    private static ByteString encode(KeyEvent event, boolean previous) {
        ByteString key = ScopedKey.key(event.scopedKey());
        KeyRecord current = event.current();
        KeyRecord before = event.previous();
        Event.Builder encoded = Event.newBuilder();
        if (current != null) {
            encoded.setKv(EtcdKeyValues.of(key, current.inEvent(), true));
        } else {
            encoded.setType(Event.EventType.DELETE)
                    .setKv(KeyValue.newBuilder().setKey(key).setModRevision(event.revision()));
        }
        if (previous && before != null) {
            encoded.setPrevKv(EtcdKeyValues.of(key, before, true));
        }
        return encoded.build().toByteString();
    }

    /**
     * Removes {@code prev_kv} from the events up to the compaction revision. Storage may still have those values, but etcd does
     * not, and Kubernetes recognizes a compacted history by their absence.
     */
    static EncodedList withoutCompactedPrevious(EncodedList events, long compactRevision) {
        List<ByteString> stripped = new ArrayList<>(events.elements());
        for (int i = 0; i < stripped.size(); i++) {
            Event event;
            try {
                event = Event.parseFrom(stripped.get(i));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("the watch hub returned an invalid event", e);
            }
            if (event.getKv().getModRevision() > compactRevision) {
                return i == 0 ? events : EncodedList.of(stripped);
            }
            stripped.set(i, event.toBuilder().clearPrevKv().build().toByteString());
        }
        return EncodedList.of(stripped);
    }

    /** Decodes an event that the hub has encoded in Store's own format. */
    public static dev.store.api.v1.Event decoded(ByteString encodedEvent) {
        try {
            return dev.store.api.v1.Event.parseFrom(encodedEvent);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the watch hub returned an invalid event", e);
        }
    }
}
