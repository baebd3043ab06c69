package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import dev.store.raft.access.AccessTable;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.LogBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine: an MVCC key-value store with leases, to which the Raft log is applied.
 *
 * <p>{@link #apply} is deterministic: two replicas that applied the same entries hold the same bytes. One thread calls
 * it, in log order. Any thread may call the other methods at any time. A storage failure is thrown as
 * {@link java.io.UncheckedIOException} or {@link IllegalStateException}, after which the process must exit.
 */
public interface Keyspace extends AutoCloseable {
    /**
     * Applies one entry. Its effects and its log position are stored atomically, in one write.
     *
     * <p>An entry at or below {@link #applied()} is skipped and returns an empty list, because Raft replays entries
     * after a restart.
     *
     * @return one result for each command, in order
     */
    List<CommandResult> apply(LogPosition position, LogBatch batch);

    /** Advances the applied position past an entry without commands, such as a configuration entry. */
    void advance(LogPosition position);

    /** The position of the last applied entry. */
    LogPosition applied();

    /** The position of the last applied entry, together with values that belong to that same entry. */
    AppliedState appliedState();

    /** The current revision. */
    long revision();

    /** The compaction revision. */
    long compactRevision();

    /** The incarnation of the cluster that the state belongs to, which changes with each restore. */
    ClusterIncarnation incarnation();

    /** The highest {@link FeatureLevel} of any applied entry. Later entries never have a lower one. */
    default int featureLevel() {
        return ApplyRules.FIRST.level();
    }

    /** The RBAC state: users, roles and tokens. */
    AccessTable access();

    /** The latest applied wall-clock timestamp, in ms since 1970. Leaders never stamp an entry with an earlier time. */
    long wallTimeMs();

    /** The lease clock in ms. A new leader's lease clock continues from this value. */
    long leaseTimeMs();

    /** Opens a consistent view of the currently applied state. */
    KeyspaceView view();

    /** The latest record of a scoped key. The result is the same as from a {@linkplain #view view}, but cheaper. */
    default Newest newest(ByteString scopedKey) {
        try (KeyspaceView view = view()) {
            return new Newest(view.revision(), view.get(scopedKey, 0).orElse(null));
        }
    }

    /** The history of past changes. */
    History history();

    /** A lease by id. */
    Optional<LeaseState> lease(long leaseId);

    /** All leases, in order of id. */
    List<LeaseState> leases();

    /** The number of leases in each namespace that has any. Unlike {@link #leases}, it visits no lease. */
    Map<String, Long> leaseCounts();

    /** The scoped keys attached to a lease, in order; empty if there is no such lease. */
    List<ByteString> leaseKeys(long leaseId);

    /** The rolling state hashes at recent indexes, latest last. All replicas have the same hash at the same index. */
    List<IndexHash> recentHashes();

    /** Completes when the compacted versions up to this revision have been removed from this member's live data. */
    CompletableFuture<Void> awaitPhysicalCompaction(long revision);

    /**
     * Writes a consistent copy of the state into a new directory. On any thread but the apply thread, the copy may
     * include entries that are applied meanwhile. It is cheap, because immutable files are hard-linked.
     *
     * @param directory must not exist; its parent must exist, on the same file system
     */
    void checkpoint(Path directory);

    /**
     * Flushes the memtables to files, so that a following {@link #checkpoint} blocks the apply thread for less time.
     */
    void flush();

    /** Storage statistics, for the status and for metrics. */
    KeyspaceStats stats();

    @Override
    void close();

    /**
     * The record of a key at a revision.
     *
     * @param revision a revision that was current at some moment during the call
     * @param keyRecord the record at that revision, or null if the key did not exist
     */
    record Newest(long revision, @Nullable KeyRecord keyRecord) {}

    /** The revision, the latest timestamp and the rolling hash after one entry. */
    record AppliedState(LogPosition position, long revision, long wallTimeMs, long hash) {}

    /** The rolling hash of everything applied up to an index. */
    record IndexHash(long index, long hash) {}

    /**
     * Storage statistics.
     *
     * @param diskBytes the size on disk
     * @param liveBytes the estimated size of the live data
     * @param estimatedKeys the estimated number of keys
     * @param physicallyCompactedRevision compacted versions up to this revision are removed from the files
     * @param stateHash the rolling hash at {@link #applied()}
     * @param appliedIndex the log index that the hash belongs to
     */
    record KeyspaceStats(
            long diskBytes,
            long liveBytes,
            long estimatedKeys,
            long physicallyCompactedRevision,
            long stateHash,
            long appliedIndex) {}
}
