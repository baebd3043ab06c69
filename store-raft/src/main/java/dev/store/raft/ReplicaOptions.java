package dev.store.raft;

import dev.store.raft.keyspace.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * The configuration of a replica.
 *
 * @param self this member
 * @param groupId the id of the Raft group; the same on all members
 * @param initialMembers the founding members of a new cluster, including this one; empty for a member that joins an
 *     existing cluster. Used only while the data directory is new
 * @param location the data directory and the listen address
 * @param timings the election and proposal timeouts
 * @param storage the sizes that control the log and snapshots
 * @param batching how proposals are batched into log entries
 * @param founding when an empty data directory may found a cluster
 * @param maxFeatureLevel the highest feature level that this member agrees to
 */
public record ReplicaOptions(
        PeerAddress self,
        UUID groupId,
        List<PeerAddress> initialMembers,
        Location location,
        Timings timings,
        Storage storage,
        Batching batching,
        FoundingPolicy founding,
        int maxFeatureLevel) {

    public ReplicaOptions {
        Objects.requireNonNull(self, "self");
        Objects.requireNonNull(groupId, "groupId");
        initialMembers = List.copyOf(initialMembers);
        if (!initialMembers.isEmpty()
                && initialMembers.stream().noneMatch(m -> m.name().equals(self.name()))) {
            throw new IllegalArgumentException("initial members: "
                    + initialMembers.stream().map(PeerAddress::name).toList() + " (expected: this member \""
                    + self.name()
                    + "\" among them)");
        }
    }

    /** For tests: any majority may found the cluster, at the newest feature level. */
    public ReplicaOptions(
            PeerAddress self,
            UUID groupId,
            List<PeerAddress> initialMembers,
            Location location,
            Timings timings,
            Storage storage,
            Batching batching) {
        this(
                self,
                groupId,
                initialMembers,
                location,
                timings,
                storage,
                batching,
                new FoundingPolicy(FoundingPolicy.Mode.MAJORITY, List.of()),
                FeatureLevel.NEWEST);
    }

    /** Returns options with the defaults for a low-latency network. */
    public static ReplicaOptions of(
            PeerAddress self, UUID groupId, List<PeerAddress> initialMembers, Path dataDirectory) {
        return new ReplicaOptions(
                self,
                groupId,
                initialMembers,
                new Location(dataDirectory, self.raftEndpoint()),
                Timings.DEFAULT,
                Storage.DEFAULT,
                Batching.DEFAULT);
    }

    /**
     * Why this member must not have other members: without its data, it would ask none of them and found a new cluster. Empty if
     * it would ask one, or if the operator has chosen when it founds.
     */
    public Optional<String> loneFounding() {
        return initialMembers.size() == 1 && founding.equals(FoundingPolicy.DEFAULT)
                ? Optional.of(
                        "member \"" + self.name()
                                + "\" lists no other member in cluster.members, so it would found a second, empty cluster if it ever started"
                                + " without its data. Restart it with cluster.founding: never, or with all members in cluster.members")
                : Optional.empty();
    }

    /** The data directory. */
    public Path dataDirectory() {
        return location.dataDirectory();
    }

    /**
     * The local resources of a member.
     *
     * @param dataDirectory the data directory
     * @param raftListen the host:port that the Raft port binds to; it may differ from the advertised
     *     {@link PeerAddress#raftEndpoint}
     */
    public record Location(Path dataDirectory, String raftListen) {
        public Location {
            dataDirectory = dataDirectory.toAbsolutePath().normalize();
            PeerAddress.requireEndpoint("raft listen address", raftListen);
        }
    }

    /**
     * The timeouts that detect failures.
     *
     * @param electionMin the minimum election timeout; the heartbeat interval is half of it
     * @param electionMax the maximum election timeout
     * @param proposalTimeout how long a proposal may be in flight before it fails with an unknown outcome
     * @param waits the times that no setting changes
     */
    public record Timings(Duration electionMin, Duration electionMax, Duration proposalTimeout, Waits waits) {
        public static final Timings DEFAULT =
                new Timings(Duration.ofMillis(500), Duration.ofMillis(1000), Duration.ofSeconds(10));

        public Timings {
            if (electionMin.toMillis() < 50 || electionMax.compareTo(electionMin) <= 0) {
                throw new IllegalArgumentException(
                        "election timeouts: " + electionMin.toMillis() + " to " + electionMax.toMillis()
                                + " ms (expected: a minimum of at least 50 ms, and a maximum above the minimum)");
            }
            if (proposalTimeout.compareTo(electionMax) <= 0) {
                throw new IllegalArgumentException("proposal timeout: " + proposalTimeout.toMillis()
                        + " ms (expected: more than the election timeout " + electionMax.toMillis() + " ms)");
            }
        }

        /** Uses the default for {@code waits}. */
        public Timings(Duration electionMin, Duration electionMax, Duration proposalTimeout) {
            this(electionMin, electionMax, proposalTimeout, Waits.DEFAULT);
        }
    }

    /**
     * The fixed waits of a member. A test shortens the one that it waits for.
     *
     * @param joinerResponse how long a new member may be unresponsive before the leader stops adding it; at least three
     *     election timeouts are used
     * @param noLeaderReport how long there must be no leader before it is reported, because an election takes a moment
     */
    public record Waits(Duration joinerResponse, Duration noLeaderReport) {
        public static final Waits DEFAULT = new Waits(Duration.ofSeconds(10), Duration.ofSeconds(5));
    }

    /**
     * The sizes that control the log and snapshots.
     *
     * @param segmentBytes the size of one log segment file
     * @param snapshotAfterLogBytes a snapshot is taken when this many bytes were written to the log since the last one
     * @param snapshotAfter a snapshot is taken after this time if anything was written since the last one
     * @param logEntriesKept the number of entries retained before the latest snapshot, so that a member that was
     *     briefly offline can catch up from the log
     * @param logBytesKept the maximum size of those entries
     * @param backup whether as many bytes of older entries stay on disk for the continuous backup
     */
    public record Storage(
            long segmentBytes,
            long snapshotAfterLogBytes,
            Duration snapshotAfter,
            long logEntriesKept,
            long logBytesKept,
            boolean backup) {
        public static final Storage DEFAULT =
                new Storage(4L << 20, 256L << 20, Duration.ofHours(1), 20_000, 256L << 20, false);

        public Storage {
            if (segmentBytes < 16 << 10 || snapshotAfterLogBytes < 16 << 10 || logEntriesKept < 0 || logBytesKept < 0) {
                throw new IllegalArgumentException("log: segments of " + segmentBytes + " bytes, snapshot after "
                        + snapshotAfterLogBytes + " bytes, " + logEntriesKept + " entries and " + logBytesKept
                        + " bytes kept (expected: at least 16384, 16384, 0 and 0)");
            }
        }

        /** Uses the default for {@code logBytesKept}, and keeps nothing for a backup. */
        public Storage(long segmentBytes, long snapshotAfterLogBytes, Duration snapshotAfter, long logEntriesKept) {
            this(segmentBytes, snapshotAfterLogBytes, snapshotAfter, logEntriesKept, DEFAULT.logBytesKept(), false);
        }
    }

    /**
     * How proposals are batched into log entries.
     *
     * @param maxInFlight the maximum number of entries in flight
     * @param maxOperations the maximum number of commands in one entry
     * @param maxBytes the maximum size of one entry, unless a single command is larger
     * @param queueOperations the maximum number of queued commands
     * @param queueBytes the maximum size of the queued commands
     */
    public record Batching(int maxInFlight, int maxOperations, int maxBytes, int queueOperations, long queueBytes) {
        /**
         * One entry in flight at a time. Commands that arrive meanwhile go into the next entry, which is efficient
         * because the fixed cost of an entry exceeds the cost of its commands.
         */
        public static final Batching DEFAULT =
                new Batching(1, 1_000, 512 << 10, 50_000 / HeapScale.limitDivisor(), (64L << 20) / HeapScale.divisor());

        public Batching {
            if (maxInFlight < 1 || maxInFlight > 64 || maxOperations < 1 || maxBytes < 1024 || maxBytes > 1 << 20) {
                throw new IllegalArgumentException("batching: " + maxInFlight + " in flight, " + maxOperations
                        + " operations, " + maxBytes + " bytes (expected: 1 to 64, at least 1, 1024 to 1048576)");
            }
            if (queueOperations < maxOperations || queueBytes < maxBytes) {
                throw new IllegalArgumentException("batching: queue of " + queueOperations + " operations, "
                        + queueBytes + " bytes (expected: at least one batch)");
            }
        }
    }
}
