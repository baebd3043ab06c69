package dev.store.raft.consensus.health;

import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.v1.HealthReport;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares the health reports that a member has, as a pure function.
 *
 * <p>Every rule is relative: a leader is replaced only if a quorum is known to do much better without it. If all
 * members are slow, an election would only add an outage.
 *
 * @param own this member's report
 * @param others the reports of the members that it hears from
 */
record ClusterHealth(HealthReport own, List<HealthReport> others, Quorum quorum) {

    /** A disk operation that takes this long is stalled. The failover then fits into a client's default timeout. */
    static final long STALLED_MS = 1_500;

    /** A member that has not applied what another had applied this many checks ago is left behind. */
    static final int LEFT_BEHIND_CHECKS = 6;

    private static final long SLOW_SYNC_MS = 200;
    private static final long SLOW_ROUND_TRIP_MS = 500;

    /** The factor by which a slow member must differ from the others. */
    private static final int MUCH = 4;

    /** A reason to replace the leader, the most urgent first. */
    enum Reason {
        DISK_STALLED("its disk does not complete a sync", 1),
        APPLY_STALLED("it does not apply committed entries", 1),
        DISK_SHORT("its disk is nearly full", 2),
        UNREACHABLE("a majority cannot call its client port", 4),
        SLOW("its disk or network is much slower than the others'", 4);

        final String text;

        /** The consecutive checks at which the leader must be found unfit. */
        final int checks;

        Reason(String text, int checks) {
            this.text = text;
            this.checks = checks;
        }
    }

    /** The finding that another voter should lead. */
    record Verdict(Reason reason, String successor) {}

    /** Judges the leader that this member knows. Members with the same reports choose the same successor. */
    Optional<Verdict> judgeLeader() {
        HealthReport leader = all().filter(report -> report.getMember().equals(own.getLeader()))
                .findAny()
                .orElse(HealthReport.newBuilder().setMember(own.getLeader()).build());
        return Stream.of(Reason.values())
                .flatMap(reason -> all()
                        .filter(report -> mayLead(report) && cures(reason, leader, report))
                        .min(Comparator.comparing(HealthReport::getDiskShort)
                                .thenComparing(this::hasSlowDisk)
                                .thenComparing(report -> !report.getReady())
                                .thenComparing(HealthReport::getMember))
                        .map(successor -> new Verdict(reason, successor.getMember()))
                        .stream())
                .findFirst();
    }

    private boolean cures(Reason reason, HealthReport leader, HealthReport successor) {
        return switch (reason) {
            case DISK_STALLED ->
                leader.getPendingSyncMs() >= STALLED_MS
                        && inQuorum(
                                successor,
                                other -> other.getSyncedIndex() > leader.getSyncedIndex()
                                        && MUCH * worstSyncMillis(other) <= leader.getPendingSyncMs());
            case APPLY_STALLED ->
                leader.getChecksBehind() >= LEFT_BEHIND_CHECKS
                        && inQuorum(successor, other -> other.getAppliedIndex() > leader.getAppliedIndex());
            case DISK_SHORT -> leader.getDiskShort() && inQuorum(successor, other -> !other.getDiskShort());
            case UNREACHABLE ->
                !successor.containsRoundTripMs(leader.getMember()) && !isCallable(leader, Long.MAX_VALUE);
            // Load that follows the leader makes each leader slow in turn, so leadership does not return soon.
            case SLOW ->
                (hasSlowDisk(leader) || hasSlowNetwork(leader))
                        && !successor.getResigned()
                        && !successor.getDiskShort()
                        && !hasSlowDisk(successor)
                        && !hasSlowNetwork(successor);
        };
    }

    private boolean mayLead(HealthReport member) {
        return follows(member)
                && quorum.voters().contains(member.getMember())
                && member.getPendingSyncMs() < STALLED_MS
                && member.getChecksBehind() <= 1
                && isCallable(member, Long.MAX_VALUE);
    }

    /** Whether a member is a follower of the leader that this member knows. */
    private boolean follows(HealthReport member) {
        return !own.getLeader().isEmpty()
                && member.getTerm() == own.getTerm()
                && member.getLeader().equals(own.getLeader())
                && !member.getMember().equals(own.getLeader());
    }

    /** Whether a member's disk is slow, and much slower than those of a quorum. */
    boolean hasSlowDisk(HealthReport member) {
        return member.getMedianSyncMs() >= SLOW_SYNC_MS
                && isQuorum(other -> other.getReady() && MUCH * worstSyncMillis(other) <= member.getMedianSyncMs());
    }

    /** Whether a quorum needs long to call a member, and calls another one much faster. */
    boolean hasSlowNetwork(HealthReport member) {
        return isCallable(member, Long.MAX_VALUE)
                && !isCallable(member, SLOW_ROUND_TRIP_MS)
                && all().anyMatch(other -> isCallable(other, SLOW_ROUND_TRIP_MS / MUCH));
    }

    /** Whether this member's disk is stalled, while the cluster commits without it on much faster disks. */
    boolean isBypassed() {
        return own.getPendingSyncMs() >= STALLED_MS
                && others.stream()
                        .anyMatch(other -> other.getReady()
                                && other.getAppliedIndex() > own.getSyncedIndex()
                                && MUCH * worstSyncMillis(other) <= own.getPendingSyncMs());
    }

    /** The leader of another member that is ready. If there is none, clients would gain nothing from moving. */
    Optional<String> leaderOfOthers() {
        return others.stream()
                .filter(other -> other.getReady() && other.getTerm() >= own.getTerm())
                .map(HealthReport::getLeader)
                .findAny();
    }

    private static long worstSyncMillis(HealthReport member) {
        return Math.max(member.getPendingSyncMs(), Math.max(member.getLastSyncMs(), member.getMedianSyncMs()));
    }

    /** Whether a member, together with the members that call it in less than the given time, is a quorum. */
    private boolean isCallable(HealthReport member, long millis) {
        String id = member.getMember();
        Stream<String> callers = all().filter(caller -> caller.getRoundTripMsOrDefault(id, Long.MAX_VALUE) < millis)
                .map(HealthReport::getMember);
        return quorum.reachedBy(Stream.concat(Stream.of(id), callers).toList());
    }

    /** Whether the followers that pass a test are a quorum, and include a certain one. */
    private boolean inQuorum(HealthReport member, Predicate<HealthReport> test) {
        return test.test(member) && isQuorum(test.and(this::follows));
    }

    private boolean isQuorum(Predicate<HealthReport> test) {
        return quorum.reachedBy(all().filter(test).map(HealthReport::getMember).toList());
    }

    private Stream<HealthReport> all() {
        return Stream.concat(Stream.of(own), others.stream());
    }
}
