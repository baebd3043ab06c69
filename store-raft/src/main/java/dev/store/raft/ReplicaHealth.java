package dev.store.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A member's progress, compared with that of the other members.
 *
 * @param faults what keeps the member from making progress, each with a message for operators
 * @param syncs the durations of the log's syncs
 * @param roundTrips the last round trip to each member that responds, by name
 * @param followerLag on the leader, the committed entries that each other member has not acknowledged, by name
 */
public record ReplicaHealth(
        Map<Fault, String> faults, Syncs syncs, Map<String, Duration> roundTrips, Map<String, Long> followerLag) {

    /** The health of a replica that measures nothing. */
    public static final ReplicaHealth UNKNOWN =
            new ReplicaHealth(Map.of(), new Syncs(Duration.ZERO, List.of(0L), Duration.ZERO), Map.of(), Map.of());

    /** The cause of a lack of progress. The lower-case names are the values of a metric's label. */
    public enum Fault {
        DISK_STALLED,
        DISK_SLOW,
        NETWORK_SLOW,
        LEADER_UNREACHABLE,
        PEER_UNREACHABLE,
        NO_REPLICATION
    }

    /**
     * A histogram of sync durations.
     *
     * @param pending how long the current disk operation has been running
     * @param counts the syncs in each bucket; bucket <i>i</i> ends at 2<sup>i</sup> ms, and the last one has no end
     * @param total the sum of all durations
     */
    public record Syncs(Duration pending, List<Long> counts, Duration total) {}
}
