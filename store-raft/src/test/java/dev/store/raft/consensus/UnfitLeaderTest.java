package dev.store.raft.consensus;

import static dev.store.raft.consensus.Cluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.MemberCalls;
import dev.store.raft.ReplicaHealth;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the health check on real replicas. */
@Order(1) // Its long waits would otherwise come last.
@Tag("slow")
class UnfitLeaderTest {

    @Test
    void writesResumeWhenOnlyTheLeadersClientPortIsBlocked(@TempDir Path directory) {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String blocked = cluster.leader();
            String other = blocked.equals("n1") ? "n2" : "n1";
            MemberCalls unreachable = UnreachableMember.member(new StoreException(ErrorCode.UNREACHABLE, "blocked"));
            cluster.calls = (name, itself) -> name.equals(blocked) ? unreachable : itself;

            cluster.putWithRetries(other, "key", "value");

            await(
                    "the cause in the status",
                    () -> Cluster.get(cluster.replica(other).localCalls().status())
                            .getProblemsList()
                            .toString()
                            .contains("cannot call the client port of the running member " + blocked));
            await(
                    "the leader's view of both followers",
                    () -> cluster.replica(cluster.leader())
                                    .health()
                                    .followerLag()
                                    .size()
                            == 2);
            ReplicaHealth health = cluster.replica(other).health();
            assertThat(health.roundTrips()).doesNotContainKey(blocked);
            assertThat(health.syncs().total()).isPositive();
        }
    }

    @Test
    void memberThatWasCutOffServesAsSoonAsItHearsTheLeader(@TempDir Path directory) {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            cluster.putWithRetries(cluster.follower(), "key", "value");
            String member = cutOffFollower(cluster);

            cluster.partition().heal();
            await("a heartbeat", () -> cluster.replica(member).info().leader() != null);

            assertThat(cluster.read(member, "key")).isEqualTo("value");
        }
    }

    /** Returns a muted follower that refuses reads. A muted member can still win an election; another then replaces it. */
    private static String cutOffFollower(Cluster cluster) {
        String[] member = {cluster.follower()};
        cluster.partition().mute(member[0]);
        await("the refusal of reads", Duration.ofMinutes(1), () -> {
            if (member[0].equals(cluster.leader())) {
                cluster.partition().heal();
                member[0] = cluster.follower();
                cluster.partition().mute(member[0]);
            }
            return cluster.replica(member[0])
                    .fresh(ReadOptions.getDefaultInstance(), Duration.ofMillis(50))
                    .handle((revision, failure) -> String.valueOf(failure).contains("cut off"))
                    .join();
        });
        return member[0];
    }
}
