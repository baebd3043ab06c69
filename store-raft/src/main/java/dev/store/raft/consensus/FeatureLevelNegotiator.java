package dev.store.raft.consensus;

import dev.store.raft.HeapScale;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.v1.LogBatch;
import dev.store.raft.v1.StateHashes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the highest {@linkplain FeatureLevel feature level} that all voters and learners support, so that the leader
 * can write that level into its log entries. A feature level is a version of the state machine's behavior, like etcd's
 * cluster version. Once an entry has carried a level, the cluster never returns to a lower one. The leader polls the
 * members until the newest level is in effect.
 *
 * <p>An operator holds the level by limiting the level that a member reports. One such member is enough under any leader, and also
 * while it is down, because a member that does not respond agrees to no new level.
 */
final class FeatureLevelNegotiator {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelNegotiator.class);
    private static final long TIMEOUT_MS = 900;

    /** An older result is not trusted, because another member may have joined since. */
    private static final long VALID_NANOS = Duration.ofSeconds(10).toNanos();

    private final Leadership leadership;
    private final KeyspaceHolder holder;
    private final RaftPort raft;
    private final int maxLevel;
    private volatile Finding finding = new Finding(FeatureLevel.MINIMUM, System.nanoTime());

    private record Finding(int level, long atNanos) {}

    FeatureLevelNegotiator(Leadership leadership, KeyspaceHolder holder, RaftPort raft, int maxLevel) {
        this.leadership = leadership;
        this.holder = holder;
        this.raft = raft;
        this.maxLevel = maxLevel;
    }

    /** Sets the feature level of an entry that this leader is about to propose. */
    void stamp(LogBatch.Builder entry) {
        int level = Math.max(FeatureLevel.MINIMUM, holder.with(Keyspace::featureLevel));
        Finding found = finding;
        if (found.level > level && System.nanoTime() - found.atNanos < VALID_NANOS) {
            level = found.level;
        }
        entry.setLevel(level).setHeapFactor(HeapScale.factor());
        if (HeapScale.limitDivisor() > 1) {
            entry.setHeapDivisor(HeapScale.limitDivisor());
        }
    }

    /** Polls the members periodically until this member's highest feature level is in effect. */
    void start(ScheduledExecutorService background, Duration interval) {
        background.execute(() -> repeat(background, interval));
    }

    private void repeat(ScheduledExecutorService background, Duration interval) {
        try {
            if (Math.max(FeatureLevel.MINIMUM, holder.with(Keyspace::featureLevel)) >= maxLevel) {
                return;
            }
            poll();
        } catch (RuntimeException e) {
            LOG.debug("cannot poll the members for their feature levels", e);
        }
        var _ = background.schedule(() -> repeat(background, interval), interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** On the leader, asks all members for their feature level. */
    private void poll() {
        if (!leadership.leading()) {
            return;
        }
        long now = System.nanoTime();
        List<CompletableFuture<Integer>> responses = new ArrayList<>();
        RaftConfiguration configuration = raft.division().getRaftConf();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            for (RaftPeer member : configuration.getAllPeers(role)) {
                if (!member.getId().equals(raft.self())) {
                    responses.add(levelOf(member));
                }
            }
        }
        var _ = CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .whenComplete((done, failure) -> {
                    int level = maxLevel;
                    for (CompletableFuture<Integer> response : responses) {
                        level = Math.min(level, response.join());
                    }
                    if (level > finding.level) {
                        LOG.info("feature level: {}, supported by all {} members", level, responses.size() + 1);
                    }
                    finding = new Finding(level, now);
                });
    }

    private CompletableFuture<Integer> levelOf(RaftPeer member) {
        if (member.getClientAddress() == null) {
            return CompletableFuture.completedFuture(FeatureLevel.MINIMUM);
        }
        return raft.endpoints()
                .at(member.getClientAddress())
                .stateHashes()
                .completeOnTimeout(StateHashes.getDefaultInstance(), TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> StateHashes.getDefaultInstance())
                .thenApply(StateHashes::getLevel);
    }
}
