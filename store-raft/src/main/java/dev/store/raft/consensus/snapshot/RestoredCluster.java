package dev.store.raft.consensus.snapshot;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.folder.Folders;
import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.v1.Incarnation;
import dev.store.raft.v1.LogBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/**
 * The beginning of a cluster that was restored from a backup. Clients, watchers and resources that are guarded by
 * fencing tokens may have lived through the restore and know revisions that the backup does not hold. So before
 * anything is changed or proved to be newest, the first leader raises the revision above all that can have been given.
 *
 * <p>Each initial member bears a mark, since any of them may be elected; the leap itself is an entry of the log, so
 * that all come to the same revision whatever their clocks say.
 */
public final class RestoredCluster {
    /** In the data folder of a member that was made from a backup; stays there. */
    static final String MARK = "RESTORED";

    /** More revisions than are given between a backup and its restore, should the clock be wrong. */
    private static final long LEAP = 1_000_000_000;

    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    private final String clusterId;
    private final Clock clock;
    private final Supplier<String> clusterOfState;
    /** Never becomes false again. */
    private volatile boolean begun;

    /**
     * @param clusterOfState id of the restored cluster that this member's state belongs to
     */
    public RestoredCluster(ReplicaOptions options, Clock clock, Supplier<String> clusterOfState) {
        this.clusterId = options.groupId().toString();
        this.clock = clock;
        this.clusterOfState = clusterOfState;
        this.begun = !Files.exists(options.dataFolder().resolve(MARK));
    }

    /** Marks the data folder of an initial member. */
    static void mark(Path dataFolder) throws IOException {
        String text = "made from a backup; the first leader raises the revision\n";
        Folders.writeAtomically(dataFolder.resolve(MARK), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the state of this member shows the beginning; true in a cluster that was not restored. */
    public boolean hasBegun() {
        if (!begun) {
            begun = clusterOfState.get().equals(clusterId);
        }
        return begun;
    }

    /**
     * Those leases that are not from before the restore. The others cannot be kept alive any more, and so end with
     * their time to live: their owners may believe to hold locks, or to have put keys, that the backup does not know,
     * and are told by the end of the lease.
     */
    public List<Long> renewable(Keyspace state, List<Long> leaseIds) {
        ClusterIncarnation incarnation = state.incarnation();
        if (hasBegun() && incarnation.equals(ClusterIncarnation.FIRST)) {
            return leaseIds;
        }
        return leaseIds.stream()
                .filter(id -> state.lease(id)
                        .filter(lease -> hasBegun() && !incarnation.isOlder(lease))
                        .isPresent())
                .toList();
    }

    /** Has an entry begin the cluster, unless one that did is applied; a second one does nothing. */
    public void begin(LogBatch.Builder entry) {
        if (!hasBegun()) {
            // Not whole seconds: a small backup can be restored twice within one.
            long millis = clock.millis() - EPOCH.toEpochMilli();
            entry.setIncarnation(Incarnation.newBuilder()
                    .setClusterId(clusterId)
                    .setRevision(Math.max(0, millis) * (ClusterIncarnation.REVISIONS_A_SECOND / 1_000))
                    .setLeap(LEAP));
        }
    }
}
