package dev.store.server.compat.etcd;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeyValue;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.request.TxnRules;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.core.grpc.Replies;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The wait queues of etcd's locks and elections. A queue is a set of keys with one prefix, and the key with the lowest
 * create revision holds the lock or is the leader. Each key is the prefix followed by a lease id in hexadecimal.
 *
 * <p>etcd's client library (clientv3/concurrency) uses the same layout on plain keys, so its users share a queue with
 * the callers of the Lock and Election services.
 */
final class Line {
    /** The TTL that etcd grants if a request names no lease. */
    private static final long OWN_LEASE_SECONDS = 60;

    private final EtcdParts parts;
    private final EtcdLeases leases;
    private final Set<LineCall<?>> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    Line(EtcdParts parts, EtcdLeases leases) {
        this.parts = parts;
        this.leases = leases;
    }

    /**
     * A position in a queue.
     *
     * @param prefix the prefix of the queue's keys
     * @param madeAt the create revision of the key
     * @param revision the revision at which the position was read
     * @param value the key's existing value, or the value that it was created with
     * @param alone whether the queue was known to have no other key at that revision; if not, the caller must read the
     *     queue
     */
    record Place(
            ByteString prefix,
            ByteString key,
            long lease,
            long madeAt,
            long revision,
            ByteString value,
            boolean alone) {}

    /**
     * The state of a position at one revision.
     *
     * @param before the key directly ahead in the queue; null if the position is first
     * @param there whether the position's key still exists
     */
    record Sight(long revision, boolean there, @Nullable ByteString before) {}

    EtcdParts parts() {
        return parts;
    }

    /**
     * Joins a queue by creating the lease's key, or finds the key if it exists. For lease 0, a new lease is granted.
     */
    CompletableFuture<Place> enter(Caller caller, ByteString prefix, long lease, ByteString value) {
        if (lease < 0) {
            throw EtcdErrors.leaseNotFound();
        }
        if (lease == 0) {
            return leases.grant(caller, 0, OWN_LEASE_SECONDS)
                    .thenCompose(granted ->
                            enter(caller, prefix, granted.getGrantLease().getLeaseId(), value));
        }
        ByteString key = prefix.concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
        TxnOp put = putOp(key, lease, value);
        Txn.Builder enter = Txn.newBuilder()
                .addCompares(TxnForm.madeAt(key, 0))
                .addThen(put)
                .addOtherwise(TxnOp.newBuilder()
                        .setRange(Range.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(key))));
        // If the queue is empty, no second read is needed. On a follower, that read would have to wait until the entry
        // is applied.
        Txn.Builder txn = Txn.newBuilder()
                .addCompares(TxnForm.noneOf(prefix))
                .addThen(put)
                .addOtherwise(TxnOp.newBuilder().setTxn(enter));
        return commit(caller, txn).thenApply(result -> {
            long revision = result.getRevision();
            boolean alone = result.getTxn().getSucceeded();
            if (alone || result.getTxn().getResults(0).getTxn().getSucceeded()) {
                return new Place(prefix, key, lease, revision, revision, value, alone);
            }
            KeyValue present = result.getTxn()
                    .getResults(0)
                    .getTxn()
                    .getResults(0)
                    .getRange()
                    .getEntries(0);
            return new Place(prefix, key, lease, present.getCreateRevision(), revision, present.getValue(), false);
        });
    }

    /** Sets the value of a position's key. The transaction does not succeed if the key no longer exists. */
    CompletableFuture<CommandResult> show(Caller caller, ByteString key, long madeAt, long lease, ByteString value) {
        return commit(
                caller,
                Txn.newBuilder().addCompares(TxnForm.madeAt(key, madeAt)).addThen(putOp(key, lease, value)));
    }

    /** Leaves a queue by deleting the key, if it still has this create revision. */
    CompletableFuture<CommandResult> leave(Caller caller, ByteString key, long madeAt) {
        return commit(
                caller,
                Txn.newBuilder()
                        .addCompares(TxnForm.madeAt(key, madeAt))
                        .addThen(TxnOp.newBuilder()
                                .setDelete(Delete.newBuilder()
                                        .setKeys(KeySelector.newBuilder().setKey(key)))));
    }

    /** Finds the key ahead of a position, once this member has applied a revision. */
    CompletableFuture<Sight> look(Place place, long atLeastRevision) {
        return parts.reads().large(EtcdParts.atLeast(atLeastRevision), view -> sight(view, place));
    }

    private static Sight sight(KeyspaceView view, Place place) {
        ByteString before = null;
        boolean there = false;
        long youngest = 0;
        try (KeyspaceView.KeyCursor cursor = view.scan(KeySelection.prefix(place.prefix), 0)) {
            while (cursor.next()) {
                long madeAt = cursor.keyRecord().createRevision();
                ByteString key = ScopedKey.key(cursor.scopedKey());
                if (madeAt == place.madeAt && key.equals(place.key)) {
                    there = true;
                } else if (madeAt < place.madeAt && madeAt > youngest) {
                    youngest = madeAt;
                    before = key;
                }
            }
        }
        return new Sight(view.revision(), there, before);
    }

    /** Registers a call that may wait; fails if too many calls are waiting. */
    void admit(LineCall<?> call) {
        if (waiting.size() >= Limits.LOCK_WAITS_PER_MEMBER) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "waiting lock and election calls: " + waiting.size() + " (expected: fewer than "
                            + Limits.LOCK_WAITS_PER_MEMBER + ")");
        }
        waiting.add(call);
        if (stopped) {
            call.stop();
        }
    }

    void ended(LineCall<?> call) {
        waiting.remove(call);
    }

    /**
     * Fails all waiting calls at shutdown. Their keys stay, so clients keep their positions when they retry on another
     * member.
     */
    void stop() {
        stopped = true;
        endAll();
    }

    /** Fails the calls that are waiting now. Later calls may wait again. */
    void endAll() {
        waiting.forEach(LineCall::stop);
    }

    private CompletableFuture<CommandResult> commit(Caller caller, Txn.Builder txn) {
        Command command = caller.command().setTxn(txn).build();
        return parts.origin()
                .before(() -> parts.upgrade().admit(command).thenCompose(admitted -> parts.replica()
                        .propose(command)))
                .thenApply(Replies::successful);
    }

    private static TxnOp putOp(ByteString key, long lease, ByteString value) {
        Put put = Put.newBuilder().setKey(key).setValue(value).setLeaseId(lease).build();
        Requests.put(put, TxnRules.ETCD);
        return TxnOp.newBuilder().setPut(put).build();
    }
}
