package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.access.Owner;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.rows.RowReader;
import dev.store.raft.keyspace.rows.RowWriter;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.storage.OrderedReader;
import dev.store.raft.storage.RowCursor;
import dev.store.raft.storage.WriteBatchBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** All leases, in memory and as stored rows. Only the apply thread changes them; any thread may read them. */
final class LeaseTable {
    private final ConcurrentSkipListMap<Long, LeaseState> leases = new ConcurrentSkipListMap<>();
    /** Tracked separately, because the map's own size() is a scan. */
    private int size;

    /** The number of leases in each namespace that has any. All those leases share the string of the key. */
    private final ConcurrentSkipListMap<String, Long> counts = new ConcurrentSkipListMap<>();

    private final OwnerRows owners = new OwnerRows();

    /** Reads the leases and counts their keys. */
    static LeaseTable load(OrderedReader reader) {
        LeaseTable table = new LeaseTable();
        try (RowCursor rows = reader.cursor(Rows.table('l'), Rows.table('m'))) {
            for (boolean valid = rows.first(); valid; valid = rows.next()) {
                LeaseState lease = table.decode(Rows.idOfLease(rows.key()), rows.value());
                table.leases.put(lease.id(), lease);
                table.tally(lease, 1);
            }
        }
        try (RowCursor rows = reader.cursor(Rows.table('a'), Rows.table('b'))) {
            for (boolean valid = rows.first(); valid; valid = rows.next()) {
                table.count(Rows.number(rows.key()), 1, !isHealthRecord(Rows.keyOfAttachment(rows.key())));
            }
        }
        return table;
    }

    @Nullable
    LeaseState get(long leaseId) {
        return leases.get(leaseId);
    }

    /** Returns a lease of a namespace, or throws {@code LEASE_NOT_FOUND}. */
    LeaseState require(long leaseId, String namespace) {
        LeaseState lease = leases.get(leaseId);
        if (lease == null || !lease.namespace().equals(namespace)) {
            throw notFound(leaseId);
        }
        return lease;
    }

    /** An owner that is equal to the given one, and shared with its other leases. */
    @Nullable
    Owner intern(@Nullable Owner owner) {
        return owner == null ? null : owners.intern(owner);
    }

    /** An equal name of a namespace, shared with its other leases. */
    String shared(String namespace) {
        String known = counts.ceilingKey(namespace);
        return known != null && known.equals(namespace) ? known : namespace;
    }

    private void tally(LeaseState lease, int change) {
        size += change;
        counts.merge(lease.namespace(), (long) change, (count, more) -> count + more == 0 ? null : count + more);
    }

    Map<String, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }

    List<LeaseState> all() {
        return List.copyOf(leases.values());
    }

    int size() {
        return size;
    }

    void put(LeaseState lease, WriteBatchBuffer batch) {
        if (leases.put(lease.id(), lease) == null) {
            tally(lease, 1);
        }
        batch.put(Rows.lease(lease.id()), encode(lease));
    }

    void remove(long leaseId, WriteBatchBuffer batch) {
        LeaseState removed = leases.remove(leaseId);
        if (removed != null) {
            tally(removed, -1);
        }
        batch.delete(Rows.lease(leaseId));
    }

    /** Whether a key is the heartbeat of an instance, or the result of one of its checks. */
    static boolean isHealthRecord(ByteString scopedKey) {
        if (ScopedKey.area(scopedKey) != ScopedKey.RECORD_AREA) {
            return false;
        }
        ByteString key = ScopedKey.key(scopedKey);
        return !key.isEmpty()
                && (key.byteAt(0) == RecordKind.HEARTBEAT.letter() || key.byteAt(0) == RecordKind.CHECK.letter());
    }

    /**
     * Adjusts the number of keys on a lease, and returns it; null for a lease that was removed together with its keys.
     *
     * @param otherKeys whether a new key is no {@linkplain #isHealthRecord health record}
     */
    @Nullable
    LeaseState count(long leaseId, int change, boolean otherKeys) {
        return leases.computeIfPresent(
                leaseId,
                (id, lease) -> new LeaseState(
                        id,
                        lease.namespace(),
                        lease.ttlMs(),
                        lease.grantedAtMs(),
                        lease.deadlineMs(),
                        lease.epoch(),
                        lease.keptAlive(),
                        lease.attachedKeys() + change,
                        !otherKeys
                                && (lease.instance() || lease.attachedKeys() == 0)
                                && lease.attachedKeys() + change > 0,
                        lease.owner()));
    }

    /** The scoped keys attached to a lease, as the reader sees them. */
    static List<ByteString> keys(OrderedReader reader, long leaseId) {
        List<ByteString> keys = new ArrayList<>();
        try (RowCursor rows = reader.cursor(Rows.attachmentsStart(leaseId), Rows.attachmentsStart(leaseId + 1))) {
            for (boolean valid = rows.first(); valid; valid = rows.next()) {
                keys.add(Rows.keyOfAttachment(rows.key()));
            }
        }
        return keys;
    }

    static StoreException notFound(long leaseId) {
        return new StoreException(
                ErrorCode.LEASE_NOT_FOUND,
                "lease_id: " + leaseId + " (expected: a lease of the namespace that has not ended)");
    }

    private static byte[] encode(LeaseState lease) {
        RowWriter row = new RowWriter(64)
                .tag(lease.keptAlive() ? 1 : 0)
                .number(lease.ttlMs())
                .number(lease.grantedAtMs())
                .number(lease.deadlineMs())
                .number(lease.epoch())
                .text(lease.namespace());
        return OwnerRows.append(row, lease.owner()).done();
    }

    private LeaseState decode(long id, byte[] row) {
        RowReader reader = new RowReader(row);
        boolean keptAlive = reader.tag() == 1;
        long ttlMs = reader.number();
        long grantedAtMs = reader.number();
        long deadlineMs = reader.number();
        long epoch = reader.number();
        String namespace = shared(reader.text());
        return new LeaseState(
                id, namespace, ttlMs, grantedAtMs, deadlineMs, epoch, keptAlive, 0, false, owners.read(reader));
    }
}
