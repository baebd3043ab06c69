package dev.store.raft.keyspace.apply;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.raft.access.AccessTable;
import dev.store.raft.keyspace.AppliedListener;
import dev.store.raft.keyspace.ApplyRules;
import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.keyspace.EntryGuard;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.LogPosition;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.mvcc.CurrentRecords;
import dev.store.raft.keyspace.mvcc.KeyCountTracker;
import dev.store.raft.keyspace.mvcc.NewestRecords;
import dev.store.raft.keyspace.mvcc.PhysicalCompactor;
import dev.store.raft.keyspace.rows.IncarnationRow;
import dev.store.raft.keyspace.rows.MetaState;
import dev.store.raft.keyspace.rows.Rows;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.storage.OrderedStore;
import dev.store.raft.storage.WriteBatchBuffer;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.LogBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The {@link Keyspace} implementation on an {@link OrderedStore}. It applies each log entry as one atomic write, and
 * then notifies the listeners.
 */
public final class StoredKeyspace implements Keyspace {
    /** The default size of the cache of recently used records. */
    private static final long DEFAULT_CACHE_BYTES = 32L << 20;

    private final OrderedStore store;
    private final NewestRecords newest;
    private final AppliedListener listener;
    private final LeaseObserver leaseObserver;
    private final EntryGuard guard;
    private final LeaseTable leases;
    private final SessionTable sessions;
    private final AccessState access;
    private final StoredHistory history;
    private final PhysicalCompactor compactor;
    private final RecentHashes hashes;
    private final KeyCountTracker countTracker;
    private final WriteBatchBuffer writeBatch = new WriteBatchBuffer();
    /** The state that is visible to readers. The apply thread updates it after the storage write. */
    private volatile MetaState published;
    /** Updated before {@link #published}. */
    private volatile ClusterIncarnation incarnation;
    /** The highest {@link FeatureLevel} of any applied entry. */
    private volatile int featureLevel;
    /**
     * A sequence lock: odd while an entry is being written to the storage and is not yet published. Only the apply
     * thread changes it.
     */
    private volatile long writes;

    private StoredKeyspace(OrderedStore store, Observers observers, long cacheBytes) {
        this.store = store;
        this.newest = new NewestRecords(store.latest(), cacheBytes);
        this.listener = observers.applied;
        this.leaseObserver = observers.leases;
        this.guard = observers.entries;
        byte[] meta = store.latest().get(Rows.META_STATE);
        this.published = meta == null ? MetaState.EMPTY : MetaState.decode(meta);
        this.incarnation = IncarnationRow.read(store.latest());
        byte[] format = store.latest().get(Rows.META_FORMAT);
        this.featureLevel = format == null ? ApplyRules.FIRST.level() : format[0];
        this.leases = LeaseTable.load(store.latest());
        this.sessions = SessionTable.load(store.latest());
        this.access = AccessState.load(new CurrentRecords(store.latest()));
        this.history = new StoredHistory(store, () -> published);
        this.compactor = new PhysicalCompactor(store, observers.background, observers.onFailure);
        this.hashes = new RecentHashes();
        hashes.add(published.applied().index(), published.hash());
        this.countTracker = new KeyCountTracker(store, observers.background);
        compactor.compactTo(published.compactRevision());
    }

    /**
     * The listeners of a keyspace, and its background executor.
     *
     * @param applied receives every change
     * @param leases receives every change of a lease
     * @param background runs the physical compaction
     * @param onFailure is called if the physical compaction fails; the process must then exit
     * @param entries is called around the application of each entry
     */
    public record Observers(
            AppliedListener applied,
            LeaseObserver leases,
            Executor background,
            Consumer<Throwable> onFailure,
            EntryGuard entries) {
        public Observers(
                AppliedListener applied, LeaseObserver leases, Executor background, Consumer<Throwable> onFailure) {
            this(applied, leases, background, onFailure, EntryGuard.NONE);
        }
    }

    /**
     * Opens the keyspace in a store. Closing the keyspace closes the store.
     *
     * @throws IllegalStateException if the rows were written by a newer version
     */
    public static StoredKeyspace open(OrderedStore store, Observers observers) {
        return open(store, observers, DEFAULT_CACHE_BYTES);
    }

    /**
     * Opens the keyspace in a store. Closing the keyspace closes the store.
     *
     * @param cacheBytes the size of the cache of recently used records
     * @throws IllegalStateException if the rows were written by a newer version
     */
    public static StoredKeyspace open(OrderedStore store, Observers observers, long cacheBytes) {
        byte[] format = store.latest().get(Rows.META_FORMAT);
        if (format == null) {
            WriteBatchBuffer first = new WriteBatchBuffer();
            first.put(Rows.META_FORMAT, new byte[] {(byte) ApplyRules.FIRST.level()});
            store.write(first);
        } else if (format[0] > FeatureLevel.NEWEST) {
            throw new IllegalStateException("data format: " + format[0] + " (expected: at most " + FeatureLevel.NEWEST
                    + "; the data was written by a newer version of Store)");
        }
        return new StoredKeyspace(store, observers, cacheBytes);
    }

    @Override
    public List<CommandResult> apply(LogPosition position, LogBatch batch) {
        return applyUpTo(position, batch, Long.MAX_VALUE);
    }

    /** Like {@link #apply}, but skips the rest of the entry once a revision is reached. Only a restore may do that. */
    public List<CommandResult> applyUpTo(LogPosition position, LogBatch batch, long lastRevision) {
        if (position.index() <= published.applied().index()) {
            return List.of();
        }
        List<Command> commands = guard.begin(position, batch) ? batch.getCommandsList() : List.of();
        List<CommandResult> results = write(position, batch, applier -> applier.apply(commands, lastRevision));
        guard.end();
        return results;
    }

    /**
     * Writes and deletes records at one new revision, as an entry of its own, but without the checks and limits of a command. Only a
     * restore may do that, before any member has the state. Without changes, the state stays exactly as it is.
     */
    public void restoreRecords(
            Scope scope, String principal, SortedMap<ByteString, ByteString> written, List<ByteString> deleted) {
        if (written.isEmpty() && deleted.isEmpty()) {
            return;
        }
        LogPosition next = new LogPosition(applied().term(), applied().index() + 1);
        var _ = write(next, LogBatch.getDefaultInstance(), applier -> {
            Mutation mutation = applier.unboundedMutation(scope, principal);
            for (ByteString key : deleted) {
                mutation.delete(Delete.newBuilder()
                        .setKeys(KeySelector.newBuilder().setKey(key))
                        .build());
            }
            written.forEach((key, value) ->
                    mutation.put(Put.newBuilder().setKey(key).setValue(value).build()));
            applier.commit(mutation);
            return List.of();
        });
    }

    /** Stages the changes of an entry, writes them, and publishes the new state. */
    private List<CommandResult> write(
            LogPosition position, LogBatch batch, Function<BatchApplier, List<CommandResult>> changes) {
        writeBatch.clear();
        ApplyRules rules = ApplyRules.of(batch, position.index());
        int level = rules.level();
        if (level > featureLevel) {
            writeBatch.put(Rows.META_FORMAT, new byte[] {(byte) level});
        }
        ClusterIncarnation begun = incarnation.after(batch, published.revision(), position.index());
        boolean begins = !begun.equals(incarnation);
        if (begins) {
            writeBatch.put(Rows.META_INCARNATION, IncarnationRow.encode(begun));
        }
        MetaState before = begins ? published.jumpedTo(begun.firstRevision()) : published;
        boolean stampedInTerm = BatchApplier.isOfTerm(batch.getLeaseTerm(), position);
        MetaState stamped = new MetaState(
                position,
                before.revision(),
                before.compactRevision(),
                Math.max(before.wallTimeMs(), batch.getWallTimeMs()),
                stampedInTerm ? Math.max(before.leaseTimeMs(), batch.getLeaseTimeMs()) : before.leaseTimeMs(),
                before.hash());
        BatchApplier.Stamp stamp =
                new BatchApplier.Stamp(stampedInTerm, rules, rules.heapFactor(batch), rules.heapDivisor(batch));
        BatchApplier.Tables tables = new BatchApplier.Tables(leases, sessions, access);
        BatchApplier applier = new BatchApplier(stamped, stamp, store.latest(), newest, tables, writeBatch);
        List<CommandResult> results = changes.apply(applier);
        // The hash covers exactly the rows that are written, so any difference between two replicas shows in it.
        long hash = Hashes.mix(Hashes.mix(before.hash(), position.index()), writeBatch.checksum());
        sessions.writeErrorMessages(writeBatch);
        MetaState after = new MetaState(
                position,
                applier.revision(),
                applier.compactRevision(),
                stamped.wallTimeMs(),
                stamped.leaseTimeMs(),
                hash);
        writeBatch.put(Rows.META_STATE, after.encode());
        beginWrite();
        store.write(writeBatch);
        newest.written(applier.revisions());
        countTracker.applied(position.index(), applier.revisions());
        featureLevel = Math.max(featureLevel, level);
        // Set first, so that a reader that sees a revision also sees the incarnation that issued it.
        incarnation = begun;
        published = after;
        endWrite();
        if (begins) {
            listener.onSnapshotInstalled(begun.firstRevision(), begun.firstRevision());
        }
        notifyListeners(after, applier);
        return results;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes it
    private void beginWrite() {
        writes++;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes it
    private void endWrite() {
        writes++;
    }

    private void notifyListeners(MetaState after, BatchApplier applier) {
        hashes.add(after.applied().index(), after.hash());
        // Leases come first: a keepalive may name a lease as soon as a view or a watcher has seen one of its keys.
        for (long id : applier.leaseCommands().changed()) {
            LeaseState lease = leases.get(id);
            Long remainingMs = applier.leaseCommands().imported().get(id);
            if (lease != null && remainingMs != null) {
                leaseObserver.imported(lease, remainingMs);
            } else if (lease != null) {
                leaseObserver.changed(lease);
            }
        }
        applier.leaseCommands().removed().forEach(leaseObserver::removed);
        listener.onApplied(applier.revisions(), after.revision(), after.compactRevision());
        compactor.compactTo(after.compactRevision());
    }

    @Override
    public void advance(LogPosition position) {
        if (position.index() > published.applied().index()) {
            MetaState after = published.withApplied(position);
            writeBatch.clear();
            writeBatch.put(Rows.META_STATE, after.encode());
            store.write(writeBatch);
            countTracker.applied(position.index(), List.of());
            published = after;
            hashes.add(position.index(), after.hash());
        }
    }

    @Override
    public LogPosition applied() {
        return published.applied();
    }

    @Override
    public AppliedState appliedState() {
        MetaState state = published;
        return new AppliedState(state.applied(), state.revision(), state.wallTimeMs(), state.hash());
    }

    @Override
    public long revision() {
        return published.revision();
    }

    @Override
    public long compactRevision() {
        return published.compactRevision();
    }

    @Override
    public ClusterIncarnation incarnation() {
        return incarnation;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    /** The table is updated before its revision is published, so no reader sees new data under outdated permissions. */
    @Override
    public AccessTable access() {
        return access.table();
    }

    @Override
    public long wallTimeMs() {
        return published.wallTimeMs();
    }

    @Override
    public long leaseTimeMs() {
        return published.leaseTimeMs();
    }

    @Override
    public KeyspaceView view() {
        return new StoredView(store.snapshot(), countTracker);
    }

    /**
     * Reads the latest record without opening a snapshot.
     *
     * <p>The revision is read first and the record second, so the record is at least as new as the revision. If the
     * record was last modified at or before that revision, it did not change between that revision and the read. It is
     * therefore the record at that revision. A missing record does not show when it was deleted, so that result is
     * valid only if no entry was written meanwhile.
     *
     * <p>In all other cases this falls back to a view. It also does so while an entry is being written: views may
     * already show that entry, and a client that saw it there must not get an older revision here.
     */
    @Override
    public Newest newest(ByteString scopedKey) {
        long before = writes;
        long revision = published.revision();
        if ((before & 1) != 0) {
            return Keyspace.super.newest(scopedKey);
        }
        KeyRecord found = newest.get(scopedKey);
        boolean shown = found != null ? found.writeRevision() <= revision : writes == before;
        return shown ? new Newest(revision, found) : Keyspace.super.newest(scopedKey);
    }

    @Override
    public History history() {
        return history;
    }

    @Override
    public Optional<LeaseState> lease(long leaseId) {
        return Optional.ofNullable(leases.get(leaseId));
    }

    @Override
    public Map<String, Long> leaseCounts() {
        return leases.counts();
    }

    @Override
    public List<LeaseState> leases() {
        return leases.all();
    }

    @Override
    public List<ByteString> leaseKeys(long leaseId) {
        return LeaseTable.keys(store.latest(), leaseId);
    }

    @Override
    public List<IndexHash> recentHashes() {
        return hashes.all();
    }

    @Override
    public CompletableFuture<Void> awaitPhysicalCompaction(long revision) {
        return compactor.await(revision);
    }

    @Override
    public void checkpoint(Path directory) {
        store.checkpoint(directory);
    }

    @Override
    public void flush() {
        store.flush();
    }

    @Override
    public KeyspaceStats stats() {
        OrderedStore.Stats metrics = store.stats();
        MetaState state = published;
        return new KeyspaceStats(
                metrics.diskBytes(),
                metrics.liveBytes(),
                metrics.estimatedRows(),
                compactor.done(),
                state.hash(),
                state.applied().index());
    }

    @Override
    public void close() {
        compactor.stop();
        // Timers of Ratis and caches of Armeria can refer to a stopped node for minutes.
        newest.release();
        store.close();
    }
}
