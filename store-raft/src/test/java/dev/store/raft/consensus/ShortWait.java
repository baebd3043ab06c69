package dev.store.raft.consensus;

import dev.store.raft.ReplicaOptions;
import dev.store.raft.ReplicaOptions.Timings;
import dev.store.raft.ReplicaOptions.Waits;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** Shortens one of the {@link Waits}. Use it only in a test that waits for that time to pass, never where a call must beat it. */
enum ShortWait implements UnaryOperator<ReplicaOptions> {
    JOINER_RESPONSE,
    NO_LEADER_REPORT;

    private static final Duration SHORT = Duration.ofMillis(100);

    @Override
    public ReplicaOptions apply(ReplicaOptions options) {
        Timings timings = options.timings();
        Waits usual = timings.waits();
        Waits waits = new Waits(
                this == JOINER_RESPONSE ? SHORT : usual.joinerResponse(),
                this == NO_LEADER_REPORT ? SHORT : usual.noLeaderReport());
        return new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                options.location(),
                new Timings(timings.electionMin(), timings.electionMax(), timings.proposalTimeout(), waits),
                options.storage(),
                options.batching(),
                options.founding(),
                options.maxFeatureLevel());
    }
}
