package dev.store.e2e.operations;

import static dev.store.harness.Membership.addLearner;
import static dev.store.harness.Membership.members;
import static dev.store.harness.Membership.promote;
import static dev.store.harness.Membership.roleOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.Member;
import dev.store.api.v1.MemberRole;
import dev.store.api.v1.ReadConsistency;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests adding, promoting, replacing and removing members on real processes. */
@ExtendWith(SharedCluster.class)
@Timeout(1_800)
class MembershipIT {
    private static final Duration WAIT = Await.TIMEOUT;

    @Test
    void aNewNodeLearnsThenVotesThenLeavesAgain(Cluster cluster) {
        cluster.leader().client().putUntilAcknowledged("membership/before", "1");
        long revision = cluster.revision();
        Node fourth = cluster.newJoiner("n4");
        fourth.start();

        addLearner(cluster, fourth);
        cluster.awaitRevision(fourth, revision, WAIT);
        assertThat(roleOf(cluster, "n4")).isEqualTo(MemberRole.MEMBER_ROLE_LEARNER);
        assertThat(fourth.client()
                        .get("membership/before", ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                        .hasEntry())
                .isTrue();

        promote(cluster, fourth);
        assertThat(roleOf(cluster, "n4")).isEqualTo(MemberRole.MEMBER_ROLE_FOLLOWER);
        fourth.client().putUntilAcknowledged("membership/by-n4", "1");

        cluster.remove(fourth);
        assertThat(members(cluster)).extracting(Member::getName).containsExactly("n1", "n2", "n3");
        cluster.discard(fourth);
        cluster.leader().client().putUntilAcknowledged("membership/after", "1");
    }

    @Test
    void aNodeThatLostItsDataIsReplacedByAnEmptyOneOfItsName(Cluster cluster) {
        Node lost = cluster.followers().get(0);
        lost.kill();
        cluster.remove(lost);
        lost.wipe();
        cluster.leader().client().putUntilAcknowledged("membership/meanwhile", "1");
        long revision = cluster.revision();

        lost.configureToJoin();
        lost.start();
        addLearner(cluster, lost);
        cluster.awaitRevision(lost, revision, WAIT);
        promote(cluster, lost);

        assertThat(members(cluster)).extracting(Member::getName).containsExactly("n1", "n2", "n3");
        lost.kill();
        lost.start();
        cluster.awaitReady(WAIT);
        assertThat(lost.client()
                        .get("membership/meanwhile", ReadConsistency.READ_CONSISTENCY_LINEARIZABLE)
                        .hasEntry())
                .isTrue();
    }

    @Test
    void invalidChangesAreRejected(Cluster cluster) {
        Node stranger = cluster.newJoiner("n9");
        try {
            assertThatThrownBy(() -> cluster.promote(stranger)).satisfies(code(ErrorCode.MEMBER_NOT_FOUND));
            assertThatThrownBy(() -> cluster.remove(stranger)).satisfies(code(ErrorCode.MEMBER_NOT_FOUND));
            assertThatThrownBy(() -> cluster.addLearner(cluster.node("n1"))).satisfies(code(ErrorCode.MEMBER_EXISTS));
        } finally {
            cluster.discard(stranger);
        }
        assertThat(members(cluster)).hasSize(3);
    }

    @Test
    void aVoterThatIsNeededIsNotRemovedRightAfterAnotherWasKilled(Cluster cluster) {
        Node dead = cluster.followers().get(0);
        Node needed = cluster.followers().get(1);
        dead.kill();

        assertThatThrownBy(() -> cluster.remove(needed)).satisfies(code(ErrorCode.UNSAFE_MEMBERSHIP));
        assertThat(members(cluster)).hasSize(3);
        needed.client().putUntilAcknowledged("membership/still-three", "1");

        cluster.remove(dead);
        assertThat(members(cluster)).extracting(Member::getName).doesNotContain(dead.name());
        dead.wipe();
        dead.configureToJoin();
        dead.start();
        addLearner(cluster, dead);
        promote(cluster, dead);
    }

    private static java.util.function.Consumer<Throwable> code(ErrorCode code) {
        return failure -> assertThat(GrpcErrors.fromGrpc(failure).code())
                .as(failure.toString())
                .isEqualTo(code);
    }
}
