package dev.store.server.etcd.concurrency;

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
import dev.store.raft.HeapScale;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.request.TxnRules;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.server.etcd.kv.EtcdLeases;
import dev.store.server.etcd.protocol.EtcdContext;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdTxnTranslator;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.kernel.grpc.UnaryResponses;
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
public final class EtcdWaitQueue {
    /** The TTL that etcd grants if a request names no lease. */
    private static final long DEFAULT_LEASE_SECONDS = 60;

    private final EtcdContext context;
    private final EtcdLeases leases;
    private final Set<EtcdWaitingCall<?>> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    public EtcdWaitQueue(EtcdContext context, EtcdLeases leases) {
        this.context = context;
        this.leases = leases;
    }

    /**
     * A position in a queue.
     *
     * @param prefix the prefix of the queue's keys
     * @param createRevision the create revision of the key
     * @param revision the revision at which the position was read
     * @param value the key's existing value, or the value that it was created with
     * @param alone whether the queue was known to have no other key at that revision; if not, the caller must read the
     *     queue
     */
    record Position(
            ByteString prefix,
            ByteString key,
            long lease,
            long createRevision,
            long revision,
            ByteString value,
            boolean alone) {}

    /**
     * The state of a position at one revision.
     *
     * @param predecessor the key directly ahead in the queue; null if the position is first
     * @param exists whether the position's key still exists
     */
    record PositionState(
            long revision, boolean exists, @Nullable ByteString predecessor) {}

    EtcdContext context() {
        return context;
    }

    /**
     * Joins a queue by creating the lease's key, or finds the key if it exists. For lease 0, a new lease is granted.
     */
    CompletableFuture<Position> join(Caller caller, ByteString prefix, long lease, ByteString value) {
        if (lease < 0) {
            throw EtcdErrors.leaseNotFound();
        }
        if (lease == 0) {
            return leases.grant(caller, 0, DEFAULT_LEASE_SECONDS)
                    .thenCompose(granted ->
                            join(caller, prefix, granted.getGrantLease().getLeaseId(), value));
        }
        ByteString key = prefix.concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
        TxnOp put = putOp(key, lease, value);
        Txn.Builder join = Txn.newBuilder()
                .addCompares(EtcdTxnTranslator.createdAt(key, 0))
                .addThen(put)
                .addOtherwise(TxnOp.newBuilder()
                        .setRange(Range.newBuilder()
                                .setKeys(KeySelector.newBuilder().setKey(key))));
        // If the queue is empty, no second read is needed. On a follower, that read would have to wait until the entry
        // is applied.
        Txn.Builder txn = Txn.newBuilder()
                .addCompares(EtcdTxnTranslator.noneOf(prefix))
                .addThen(put)
                .addOtherwise(TxnOp.newBuilder().setTxn(join));
        return commit(caller, txn).thenApply(result -> {
            long revision = result.getRevision();
            boolean alone = result.getTxn().getSucceeded();
            if (alone || result.getTxn().getResults(0).getTxn().getSucceeded()) {
                return new Position(prefix, key, lease, revision, revision, value, alone);
            }
            KeyValue present = result.getTxn()
                    .getResults(0)
                    .getTxn()
                    .getResults(0)
                    .getRange()
                    .getEntries(0);
            return new Position(prefix, key, lease, present.getCreateRevision(), revision, present.getValue(), false);
        });
    }

    /** Sets the value of a position's key. The transaction does not succeed if the key no longer exists. */
    CompletableFuture<CommandResult> setValue(
            Caller caller, ByteString key, long createRevision, long lease, ByteString value) {
        return commit(
                caller,
                Txn.newBuilder()
                        .addCompares(EtcdTxnTranslator.createdAt(key, createRevision))
                        .addThen(putOp(key, lease, value)));
    }

    /** Leaves a queue by deleting the key, if it still has this create revision. */
    CompletableFuture<CommandResult> leave(Caller caller, ByteString key, long createRevision) {
        return commit(
                caller,
                Txn.newBuilder()
                        .addCompares(EtcdTxnTranslator.createdAt(key, createRevision))
                        .addThen(TxnOp.newBuilder()
                                .setDelete(Delete.newBuilder()
                                        .setKeys(KeySelector.newBuilder().setKey(key)))));
    }

    /** Finds the key ahead of a position, once this member has applied a revision. */
    CompletableFuture<PositionState> readState(Position position, long atLeastRevision) {
        return context.reads().large(EtcdContext.atLeast(atLeastRevision), view -> state(view, position));
    }

    private static PositionState state(KeyspaceView view, Position position) {
        ByteString predecessor = null;
        boolean exists = false;
        long newestAhead = 0;
        try (KeyspaceView.KeyCursor cursor = view.scan(KeySelection.prefix(position.prefix), 0)) {
            while (cursor.next()) {
                long createRevision = cursor.keyRecord().createRevision();
                ByteString key = ScopedKey.key(cursor.scopedKey());
                if (createRevision == position.createRevision && key.equals(position.key)) {
                    exists = true;
                } else if (createRevision < position.createRevision && createRevision > newestAhead) {
                    newestAhead = createRevision;
                    predecessor = key;
                }
            }
        }
        return new PositionState(view.revision(), exists, predecessor);
    }

    /** Registers a call that may wait; fails if too many calls are waiting. */
    void register(EtcdWaitingCall<?> call) {
        if (waiting.size() >= HeapScale.of(Limits.LOCK_WAITS_PER_MEMBER)) {
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "waiting lock and election calls: " + waiting.size() + " (expected: fewer than "
                            + HeapScale.of(Limits.LOCK_WAITS_PER_MEMBER) + ")");
        }
        waiting.add(call);
        if (stopped) {
            call.stop();
        }
    }

    void unregister(EtcdWaitingCall<?> call) {
        waiting.remove(call);
    }

    /**
     * Fails all waiting calls at shutdown. Their keys stay, so clients keep their positions when they retry on another
     * member.
     */
    public void stop() {
        stopped = true;
        failAll();
    }

    /** Fails the calls that are waiting now. Later calls may wait again. */
    public void failAll() {
        waiting.forEach(EtcdWaitingCall::stop);
    }

    private CompletableFuture<CommandResult> commit(Caller caller, Txn.Builder txn) {
        Command command = caller.command().setTxn(txn).build();
        return context.initialRevision()
                .before(() -> context.replica().propose(command))
                .thenApply(UnaryResponses::successful);
    }

    private static TxnOp putOp(ByteString key, long lease, ByteString value) {
        Put put = Put.newBuilder().setKey(key).setValue(value).setLeaseId(lease).build();
        Requests.put(put, TxnRules.ETCD);
        return TxnOp.newBuilder().setPut(put).build();
    }
}
