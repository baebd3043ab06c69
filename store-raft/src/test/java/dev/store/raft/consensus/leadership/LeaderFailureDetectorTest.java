package dev.store.raft.consensus.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.FollowerStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests {@link LeaderFailureDetector}. */
class LeaderFailureDetectorTest {
    private static final long TERM = 7;
    private static final long OVERDUE = 300;

    private final Map<String, FollowerStatus> others = new HashMap<>();
    private final List<String> portsTried = new ArrayList<>();
    private final Set<String> refusing = new HashSet<>(Set.of("n1"));
    private final List<FollowerStatus> campaigns = new ArrayList<>();
    private FollowerStatus own = silent("n2", OVERDUE);
    private Quorum quorum = new Quorum(Set.of("n1", "n2", "n3"), Set.of());

    private final LeaderFailureDetector watch = new LeaderFailureDetector(
            new LeaderFailureDetector.Observer() {
                @Override
                public FollowerStatus own() {
                    return own;
                }

                @Override
                public Quorum quorum() {
                    return quorum;
                }

                @Override
                public CompletableFuture<FollowerStatus> following(String member) {
                    FollowerStatus response = others.get(member);
                    return response == null ? new CompletableFuture<>() : CompletableFuture.completedFuture(response);
                }

                @Override
                public boolean campaign(FollowerStatus member) {
                    return campaigns.add(member);
                }
            },
            member -> {
                portsTried.add(member);
                return refusing.contains(member);
            },
            Duration.ofMillis(500));

    private static FollowerStatus silent(String member, long silentMs) {
        return new FollowerStatus(member, TERM, "n1", silentMs, TERM, 40);
    }

    private static FollowerStatus withLog(String member, long lastTerm, long lastIndex) {
        return new FollowerStatus(member, TERM, "n1", OVERDUE, lastTerm, lastIndex);
    }

    @Test
    void aLeaderWithAClosedPortThatAMajorityMissesTriggersOneElection() {
        others.put("n3", withLog("n3", TERM, 39));

        watch.check();
        watch.check();

        assertThat(campaigns).containsExactly(own);
        assertThat(watch.campaigns()).isEqualTo(1);
    }

    @Test
    void noMemberIsAskedWhileHeartbeatsAreOnTime() {
        others.put("n3", silent("n3", OVERDUE));
        own = silent("n2", OVERDUE - 1);

        watch.check();

        assertThat(portsTried).isEmpty();
        assertThat(campaigns).isEmpty();
    }

    @Test
    void anUnresponsiveLeaderThatStillListensIsLeftToTheElectionTimeout() {
        others.put("n3", silent("n3", OVERDUE));
        refusing.clear();

        watch.check();

        assertThat(portsTried).containsExactly("n1");
        assertThat(campaigns).isEmpty();
    }

    @Test
    void aMemberThatAloneLostTheLeaderStartsNoElection() {
        others.put("n3", silent("n3", OVERDUE - 1));
        watch.check();
        assertThat(campaigns).isEmpty();

        others.put("n3", withLog("n3", TERM, 39));
        watch.check();
        assertThat(campaigns).as("once the others have lost contact too").hasSize(1);
    }

    @Test
    void anUnresponsiveVoterDoesNotCountTowardTheMajority() {
        watch.check();

        assertThat(campaigns).isEmpty();
    }

    @Test
    void aVoterWithAnotherLeaderOrTermDoesNotCountTowardTheMajority() {
        others.put("n3", new FollowerStatus("n3", TERM, "n2", OVERDUE, TERM, 40));
        watch.check();
        others.put("n3", new FollowerStatus("n3", TERM + 1, "n1", OVERDUE, TERM, 40));
        watch.check();

        assertThat(campaigns).isEmpty();
    }

    @Test
    void theOneWithTheNewestLogCampaigns() {
        others.put("n3", withLog("n3", TERM, 41));
        watch.check();
        others.put("n3", withLog("n3", TERM, 40));
        watch.check();
        assertThat(campaigns)
                .as("on a tie, the member with the greater name wins")
                .isEmpty();

        own = withLog("n2", TERM, 3);
        others.put("n3", withLog("n3", TERM - 1, 99));
        watch.check();
        assertThat(campaigns).as("a later term counts more than a longer log").containsExactly(own);
    }

    @Test
    void threeOfFiveVotersMustHaveLostTheLeader() {
        quorum = new Quorum(Set.of("n1", "n2", "n3", "n4", "n5"), Set.of());
        others.put("n3", withLog("n3", TERM, 1));
        others.put("n4", silent("n4", 0));
        others.put("n5", silent("n5", 0));
        watch.check();
        assertThat(campaigns).isEmpty();

        others.put("n5", withLog("n5", TERM, 1));
        watch.check();
        assertThat(campaigns).hasSize(1);
    }

    @Test
    void aLearnerNeverCampaigns() {
        quorum = new Quorum(Set.of("n1", "n3"), Set.of());
        others.put("n3", withLog("n3", TERM, 1));

        watch.check();

        assertThat(portsTried).isEmpty();
        assertThat(campaigns).isEmpty();
    }
}
