package dev.store.raft.consensus.founding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.FollowerStatus;
import dev.store.raft.consensus.founding.FoundingDecision.Round;
import dev.store.raft.consensus.founding.FoundingDecision.Verdict;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests {@link FoundingDecision}. */
class FoundingDecisionTest {
    private static final FollowerStatus LEADER = new FollowerStatus("n1", 1, "", 0, 1, 5, List.of("me"));
    private static final FollowerStatus FOLLOWER = new FollowerStatus("n2", 1, "n1", 0, 1, 5, List.of("me"));
    private static final FollowerStatus EMPTY = new FollowerStatus("n3", 0, "", 0, 0, -1);

    @Test
    void withoutAnyLogNothingIsDecided() {
        assertThat(verdict(3)).isEqualTo(Verdict.NO_CLUSTER_SEEN);
        assertThat(verdict(3, EMPTY, EMPTY)).isEqualTo(Verdict.NO_CLUSTER_SEEN);
    }

    @Test
    void lateFounderNeedsTheFirstLeaderAndEnoughMembersInItsTerm() {
        assertThat(verdict(3, LEADER, FOLLOWER)).isEqualTo(Verdict.FOUNDER);
        assertThat(verdict(5, LEADER, FOLLOWER, FOLLOWER)).isEqualTo(Verdict.FOUNDER);
        assertThat(verdict(3, LEADER)).isEqualTo(Verdict.INCONCLUSIVE);
        assertThat(verdict(3, LEADER, EMPTY)).isEqualTo(Verdict.INCONCLUSIVE);
        assertThat(verdict(5, LEADER, FOLLOWER)).isEqualTo(Verdict.INCONCLUSIVE);
    }

    @Test
    void followersCannotSpeakForALeaderThatIsDown() {
        assertThat(verdict(3, FOLLOWER)).isEqualTo(Verdict.INCONCLUSIVE);
        assertThat(verdict(5, FOLLOWER, FOLLOWER, FOLLOWER)).isEqualTo(Verdict.INCONCLUSIVE);
    }

    @Test
    void electionInAClusterWithoutWritesIsWaitedFor() {
        FollowerStatus candidate = new FollowerStatus("n2", 1, "", 0, 1, 0, List.of("me"));
        assertThat(verdict(3, LEADER, candidate)).isEqualTo(Verdict.INCONCLUSIVE);
    }

    @Test
    void oneObjectionMakesAReplacement() {
        FollowerStatus objects = FOLLOWER.withMayStartEmpty(List.of());
        assertThat(verdict(3, objects)).isEqualTo(Verdict.REPLACEMENT);
        assertThat(verdict(3, objects, EMPTY)).isEqualTo(Verdict.REPLACEMENT);
        assertThat(verdict(5, LEADER, FOLLOWER, FOLLOWER, objects)).isEqualTo(Verdict.REPLACEMENT);
    }

    @Test
    void theOnlyFounderNeverFoundsASecondHistory() {
        Optional<String> veto = Optional.of("cluster.founding is never");
        assertThat(verdict(1)).isEqualTo(Verdict.NO_CLUSTER_SEEN);
        assertThat(verdict(1, new FollowerStatus("n2", 1, "n1", 0, 0, -1))).isEqualTo(Verdict.REPLACEMENT);
        assertThat(new FoundingDecision("me", 1, true, veto, false, Round.NONE).verdict())
                .isEqualTo(Verdict.REPLACEMENT);
        assertThat(new FoundingDecision("me", 1, false, veto, false, Round.NONE).verdict())
                .isEqualTo(Verdict.REFUSED);
    }

    @Test
    void anUnresponsiveFounderIsAnObstacleOnlyIfAllAreNeeded() {
        Round round = new Round(List.of(EMPTY), List.of("n2:7400"), false);
        assertThat(new FoundingDecision("me", 3, false, Optional.empty(), true, round).obstacle())
                .contains("n2:7400");
        assertThat(new FoundingDecision("me", 3, false, Optional.empty(), false, round).obstacle())
                .isEmpty();
    }

    private static Verdict verdict(int founders, FollowerStatus... responses) {
        return new FoundingDecision(
                        "me", founders, false, Optional.empty(), false, new Round(List.of(responses), List.of(), false))
                .verdict();
    }
}
