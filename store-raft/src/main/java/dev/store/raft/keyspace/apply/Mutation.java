package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Compare;
import dev.store.api.v1.Delete;
import dev.store.api.v1.DeleteResult;
import dev.store.api.v1.ImportedKey;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.LockGuard;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutResult;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeResult;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.mvcc.RecordSource;
import dev.store.raft.keyspace.mvcc.StagedRecords;
import dev.store.raft.keyspace.request.CompareEvaluator;
import dev.store.raft.keyspace.request.EtcdRangeEvaluator;
import dev.store.raft.keyspace.request.LockGuards;
import dev.store.raft.keyspace.request.RangeEvaluator;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.request.TxnEvaluator;
import dev.store.raft.keyspace.request.TxnRules;
import dev.store.raft.lease.LeaseState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The uncommitted key changes of one command, like a write transaction in etcd. If the command fails, the mutation is
 * discarded and has no effect.
 */
final class Mutation implements TxnEvaluator.Effects {
    private final RecordSource base;
    private final TxnRules rules;
    private final StagedRecords records;
    private final LeaseTable leases;
    private final EntryBudget budget;
    private final Stamp stamp;
    private final Changes changes;
    private final boolean bounded;
    /** The change in the number of keys on each lease. */
    private final Map<Long, Integer> attached = new TreeMap<>();

    private final Set<Long> withOtherKeys = new TreeSet<>();

    private boolean limitsEachAttachment = true;

    /**
     * The metadata that all changes of a command share.
     *
     * @param scope the namespace and area of the keys
     * @param revision the revision that the command gets if it changes anything
     * @param atMs the time of the change, in ms since 1970
     * @param by the caller's principal
     * @param divisor divides the limits on the command's changes and results
     */
    record Stamp(Scope scope, long revision, long atMs, String by, int divisor) {}

    /**
     * @param values limits the memory for replaced and deleted values
     * @param budget limits the size of the changes
     */
    Mutation(
            RecordSource base,
            LeaseTable leases,
            Stamp stamp,
            PreviousValues values,
            EntryBudget budget,
            TxnRules rules) {
        this.base = base;
        this.rules = rules;
        this.records = new StagedRecords(base);
        this.leases = leases;
        this.budget = budget;
        this.stamp = stamp;
        this.changes = new Changes(stamp.revision, stamp.atMs, stamp.by, values, budget, stamp.divisor);
        this.bounded = budget.isBounded();
    }

    /** The revision that the changes get. */
    long revision() {
        return stamp.revision;
    }

    /** The changes so far, in order. */
    Changes changes() {
        return changes;
    }

    /** The records, including the changes so far. */
    StagedRecords records() {
        return records;
    }

    @Override
    public void requireLocks(List<LockGuard> locks) {
        LockGuards.requireHeld(records, stamp.scope.namespace(), locks);
    }

    @Override
    public boolean holds(Compare compare) {
        return CompareEvaluator.holds(rules == TxnRules.ETCD ? base : records, stamp.scope, compare);
    }

    @Override
    public RangeResult range(Range range) {
        // A range within a write sees the earlier writes of the command, and reports the revision that they will get.
        long revision = changes.isEmpty() ? stamp.revision - 1 : stamp.revision;
        return rules == TxnRules.ETCD
                ? EtcdRangeEvaluator.evaluate(records, stamp.scope, range, revision, stamp.divisor)
                : RangeEvaluator.evaluate(records, stamp.scope, range, revision, bounded, stamp.divisor);
    }

    @Override
    public PutResult put(Put put) {
        requireLocks(put.getRequiredLocksList());
        ByteString name = put.getAppendRevision() ? RecordKey.numbered(put.getKey(), stamp.revision) : put.getKey();
        ByteString key = Requests.key(stamp.scope, name);
        KeyRecord previous = records.get(key);
        if (previous == null && (put.getKeepValue() || put.getKeepLease())) {
            if (rules == TxnRules.ETCD && put.getLeaseId() != 0) {
                existingLease(put.getLeaseId());
            }
            throw new StoreException(
                    ErrorCode.KEY_NOT_FOUND,
                    "key: " + Requests.printable(put.getKey()) + " does not exist (expected: a key whose "
                            + (put.getKeepValue() ? "value" : "lease") + " can be kept)");
        }
        ByteString value = previous != null && put.getKeepValue() ? previous.value() : put.getValue();
        long lease = previous != null && put.getKeepLease() ? previous.leaseId() : put.getLeaseId();
        moveToLease(key, previous, lease);
        KeyRecord current = new KeyRecord(
                value,
                previous == null ? stamp.revision : previous.createRevision(),
                stamp.revision,
                previous == null ? 1 : previous.version() + 1,
                lease,
                previous == null ? stamp.atMs : previous.createdAtMs(),
                stamp.atMs,
                stamp.by,
                0);
        change(key, current, previous);
        PutResult.Builder result = PutResult.newBuilder();
        if (put.getReturnPrevious() && previous != null) {
            result.setPrevious(previous.toKeyValue(name, true));
        }
        if (put.getAppendRevision()) {
            result.setKey(name);
        }
        return result.build();
    }

    /** Puts a key with the revisions and the version that it has in another system. */
    void put(ImportedKey imported, ByteString key, @Nullable KeyRecord previous) {
        moveToLease(key, previous, imported.getLeaseId());
        KeyRecord current = new KeyRecord(
                imported.getValue(),
                imported.getCreateRevision(),
                imported.getModRevision(),
                imported.getVersion(),
                imported.getLeaseId(),
                previous == null ? stamp.atMs : previous.createdAtMs(),
                stamp.atMs,
                stamp.by,
                stamp.revision);
        change(key, current, previous);
    }

    private void moveToLease(ByteString key, @Nullable KeyRecord previous, long lease) {
        if (lease != 0 && (previous == null || previous.leaseId() != lease)) {
            attach(lease, key);
        }
        if (previous != null && previous.leaseId() != lease) {
            detach(previous);
        }
    }

    @Override
    public DeleteResult delete(Delete delete) {
        requireLocks(delete.getRequiredLocksList());
        KeyRange range = Requests.range(stamp.scope, delete.getKeys());
        DeleteResult.Builder result = DeleteResult.newBuilder();
        int before = changes.size();
        if (range.isSingle()) {
            KeyRecord previous = records.get(range.start());
            if (previous != null) {
                addPrevious(delete, result, 0, range.start(), previous);
                remove(range.start(), previous);
            }
        } else {
            deleteAll(range, delete, result);
        }
        return result.setDeleted(changes.size() - before).build();
    }

    /** Deletes a range without retaining the values, which together may not fit into memory. */
    private void deleteAll(KeyRange range, Delete delete, DeleteResult.Builder result) {
        int before = changes.size();
        long bytes = 0;
        try (KeyspaceView.KeyCursor cursor = records.cursor(range, false)) {
            while (cursor.next()) {
                ByteString key = cursor.scopedKey();
                KeyRecord previous = cursor.keyRecord();
                bytes = addPrevious(delete, result, bytes, key, previous);
                detach(previous);
                changes.add(key, null, previous);
            }
        }
        if (changes.size() > before) {
            records.stageDeletion(range);
        }
    }

    /** Adds a deleted key-value pair to the result if the request asks for it. Returns the total bytes added so far. */
    private long addPrevious(
            Delete delete, DeleteResult.Builder result, long before, ByteString key, KeyRecord previous) {
        if (!delete.getReturnPrevious()) {
            return before;
        }
        KeyValue entry = previous.toKeyValue(ScopedKey.key(key), true);
        long bytes = before
                + (rules == TxnRules.ETCD
                        ? CodedOutputStream.computeMessageSize(DeleteResult.PREVIOUS_FIELD_NUMBER, entry)
                        : key.size() + previous.value().size());
        if (bytes > rules.resultBytes(stamp.divisor)) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "delete: more than " + rules.resultBytes(stamp.divisor)
                            + " bytes of previous entries (expected: at most that; nothing was deleted)");
        }
        result.addPrevious(entry);
        return bytes;
    }

    /** Deletes a key if it is attached to a lease, and returns whether it was. */
    boolean removeFrom(long leaseId, ByteString scopedKey) {
        KeyRecord previous = records.get(scopedKey);
        if (previous == null || previous.leaseId() != leaseId) {
            return false;
        }
        remove(scopedKey, previous);
        return true;
    }

    /** The changes in the number of keys on each lease, to be committed with the events. */
    Map<Long, Integer> attachedChanges() {
        return attached;
    }

    /** Whether a lease gets a key that is not about the health of an instance. */
    boolean attachesOtherKeys(long leaseId) {
        return withOtherKeys.contains(leaseId);
    }

    void remove(ByteString scopedKey, KeyRecord previous) {
        detach(previous);
        change(scopedKey, null, previous);
    }

    private void detach(KeyRecord previous) {
        if (previous.leaseId() != 0) {
            attached.merge(previous.leaseId(), -1, Integer::sum);
        }
    }

    private LeaseState existingLease(long leaseId) {
        LeaseState lease = leases.get(leaseId);
        if (lease == null || !lease.namespace().equals(stamp.scope.namespace())) {
            throw LeaseTable.notFound(leaseId);
        }
        return lease;
    }

    private void attach(long leaseId, ByteString scopedKey) {
        LeaseState lease = existingLease(leaseId);
        int count = attached.merge(leaseId, 1, Integer::sum);
        if (!LeaseTable.isHealthRecord(scopedKey)) {
            withOtherKeys.add(leaseId);
        }
        if (limitsEachAttachment) {
            requireRoomOnLease(leaseId, lease, count);
        }
        budget.requireLeaseFits(leaseId, lease.attachedKeys() + count, scopedKey.size());
    }

    /** Makes changes whose order has no meaning, so that only their net effect must fit on each lease. */
    void applyUnordered(Consumer<TxnEvaluator.Effects> writer) {
        limitsEachAttachment = false;
        writer.accept(this);
        limitsEachAttachment = true;
        attached.forEach((leaseId, count) -> {
            if (count > 0) {
                requireRoomOnLease(leaseId, existingLease(leaseId), count);
            }
        });
    }

    private static void requireRoomOnLease(long leaseId, LeaseState lease, int count) {
        if (lease.attachedKeys() + count > Limits.LEASE_KEYS) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "lease_id: " + leaseId + " has " + lease.attachedKeys() + " keys (expected: at most "
                            + Limits.LEASE_KEYS + " on one lease)");
        }
    }

    private void change(ByteString key, @Nullable KeyRecord current, @Nullable KeyRecord previous) {
        records.stage(key, current);
        changes.add(key, current, previous);
    }
}
