package dev.store.server.discovery.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.v1.RegionSyncRecord;
import dev.store.server.discovery.regions.ImportId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What failover must know of regions: whether this one is evacuated, and which copies can be trusted. Only the feed thread writes it. */
final class RegionStates {
    static final Set<RecordKind> KINDS = Set.of(RecordKind.REGION_SYNC, RecordKind.EVACUATION);

    private final Set<ImportId> trusted = ConcurrentHashMap.newKeySet();
    private volatile boolean evacuated;

    boolean isEvacuated() {
        return evacuated;
    }

    /** Whether a copy of services is complete and fresh, and its region takes callers. */
    boolean isTrusted(ImportId id) {
        return trusted.contains(id);
    }

    /** Returns whether a result has changed. */
    boolean apply(String namespace, RecordKind kind, ByteString key, @Nullable KeyRecord row) {
        if (kind == RecordKind.EVACUATION) {
            evacuated = row != null;
            return true;
        }
        ImportId id = new ImportId(namespace, RecordKey.parts(key, 1).getFirst());
        if (!key.equals(id.syncKey(ImportId.Part.SERVICES))) {
            return false;
        }
        boolean good = row != null && isGood(id, row);
        return good ? trusted.add(id) : trusted.remove(id);
    }

    private static boolean isGood(ImportId id, KeyRecord row) {
        try {
            RegionSyncRecord sync = RegionSyncRecord.parseFrom(row.value());
            return sync.getProvenAtMs() != 0 && !sync.getStale() && !sync.getSourceEvacuated();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the record of " + id + " cannot be parsed", e);
        }
    }
}
