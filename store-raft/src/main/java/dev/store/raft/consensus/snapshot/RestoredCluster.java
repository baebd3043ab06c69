package dev.store.raft.consensus.snapshot;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.Directories;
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
 * Raises the revision of a cluster that was restored from a backup, like etcd's {@code --bump-revision}. This starts a
 * new "incarnation" of the cluster. Clients, watchers and resources that check fencing tokens may have survived the
 * restore, and know revisions that are not in the backup. So before any write or linearizable read, the first leader
 * raises the revision above all revisions that can have been issued.
 *
 * <p>Each initial member of the restored cluster has a marker file that records the restore, because any of them may be
 * elected. The increase itself is a log entry, so all members reach the same revision regardless of their clocks.
 */
public final class RestoredCluster {
    /** The marker file in the data directory of a restored member. It is never deleted. */
    static final String MARK = "RESTORED";

    /**
     * The marker of a restore that may have kept the cluster's id. It holds the log index that tells this incarnation from the
     * earlier ones. Versions that know only {@link #MARK} ignore it.
     */
    private static final String INDEX_MARK = "RESTORED-AT";

    /** The file with a revision that the old cluster is known to have reached. An import can raise it above the clock's. */
    private static final String FLOOR = "RESTORED-ABOVE";

    /** The jump to use if the clock is wrong: more revisions than can be issued between a backup and its restore. */
    private static final long LEAP = 1_000_000_000;

    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    private final String clusterId;
    private final long floorRevision;
    private final Clock clock;
    private final Supplier<String> clusterOfState;
    /** Never becomes false again. */
    private volatile boolean begun;

    /**
     * @param clusterOfState supplies the id of the restored cluster that this member's state belongs to
     */
    public RestoredCluster(ReplicaOptions options, Clock clock, Supplier<String> clusterOfState) throws IOException {
        Path indexMark = options.dataDirectory().resolve(INDEX_MARK);
        boolean hasIndex = Files.exists(indexMark);
        this.clusterId = options.groupId()
                + (hasIndex ? "@" + Files.readString(indexMark).strip() : "");
        Path floor = options.dataDirectory().resolve(FLOOR);
        this.floorRevision =
                Files.exists(floor) ? Long.parseLong(Files.readString(floor).strip()) : 0;
        this.clock = clock;
        this.clusterOfState = clusterOfState;
        this.begun = !hasIndex && !Files.exists(options.dataDirectory().resolve(MARK));
    }

    /** Makes the cluster of a restored data directory begin above a revision. */
    public static void beginAbove(Path dataDirectory, long revision) throws IOException {
        Directories.writeAtomically(dataDirectory.resolve(FLOOR), (revision + "\n").getBytes(StandardCharsets.UTF_8));
    }

    static void mark(Path dataDirectory, long index) throws IOException {
        Directories.writeAtomically(dataDirectory.resolve(INDEX_MARK), (index + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the marker file into the data directory of a founding member. */
    static void mark(Path dataDirectory) throws IOException {
        String text = "made from a backup; the first leader raises the revision\n";
        Directories.writeAtomically(dataDirectory.resolve(MARK), text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Whether this member has applied the entry that starts the new incarnation. Always true in a cluster that was not
     * restored.
     */
    public boolean hasBegun() {
        if (!begun) {
            begun = clusterOfState.get().equals(clusterId);
        }
        return begun;
    }

    /**
     * Filters out the leases from before the restore. They can no longer be renewed, and so expire after their TTL.
     * Their owners may believe that they hold locks, or have written keys, that are not in the backup. The expiry tells
     * them otherwise.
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

    /**
     * Makes an entry start the new incarnation, unless such an entry was already applied. A duplicate has no effect.
     */
    public void begin(LogBatch.Builder entry) {
        if (!hasBegun()) {
            // Milliseconds, because a small backup can be restored twice within one second.
            long millis = clock.millis() - EPOCH.toEpochMilli();
            long byClock = Math.max(0, millis) * (ClusterIncarnation.REVISIONS_A_SECOND / 1_000);
            // An import can raise the revision above the clock's. Two restores of such a state must differ too.
            entry.setIncarnation(Incarnation.newBuilder()
                    .setClusterId(clusterId)
                    .setRevision(
                            floorRevision == 0 || byClock > floorRevision ? byClock : floorRevision + LEAP + byClock)
                    .setLeap(LEAP + byClock));
        }
    }
}
