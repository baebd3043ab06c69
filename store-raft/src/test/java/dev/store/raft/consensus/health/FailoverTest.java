package dev.store.raft.consensus.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.v1.HealthReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests when leadership moves, with the checks of all three members running on the same reports. */
class FailoverTest {

    private final Reports reports = new Reports();
    private final List<String> actions = new ArrayList<>();
    private final Map<String, Failover> failovers = new HashMap<>();

    private void checks(int count) {
        for (int i = 0; i < count; i++) {
            for (HealthReport.Builder member : reports.running) {
                Failover failover = failovers.computeIfAbsent(
                        member.getMember(),
                        name -> new Failover(
                                to -> actions.add(name + " to " + to), term -> actions.add(name + " campaigns")));
                failover.check(reports.seenBy(member));
                member.setResigned(failover.hasResigned());
            }
        }
    }

    @Test
    void stalledLeaderTransfersAtOnceAndOneFollowerCampaignsIfThatFails() {
        reports.n1.setPendingSyncMs(2_000).setSyncedIndex(9);

        checks(1);
        assertThat(actions).containsExactly("n1 to n2");
        checks(3);
        assertThat(actions).containsExactly("n1 to n2", "n2 campaigns");
    }

    @Test
    void stalledLeaderStaysIfTheOthersAreNoQuorum() {
        reports.n1.setPendingSyncMs(60_000).setSyncedIndex(9);
        reports.silence("n3");

        checks(60);
        assertThat(actions).isEmpty();
    }

    @Test
    void leaderThatDoesNotApplyTransfers() {
        reports.n1.setAppliedIndex(9).setChecksBehind(ClusterHealth.LEFT_BEHIND_CHECKS);

        checks(1);
        assertThat(actions).containsExactly("n1 to n2");
    }

    @Test
    void leaderThatIsShortOfDiskTransfersOnlyToAQuorumWithSpace() {
        reports.n1.setDiskShort(true);
        reports.n2.setDiskShort(true);
        checks(60);
        assertThat(actions).isEmpty();

        reports.n2.setDiskShort(false).setChecksBehind(3);
        checks(2);
        assertThat(actions).containsExactly("n1 to n3");
    }

    @Test
    void leaderTransfersOnlyWhenAMajorityCannotCallIt() {
        reports.n2.removeRoundTripMs("n1");
        checks(60);
        assertThat(actions).isEmpty();

        reports.n3.removeRoundTripMs("n1");
        checks(4);
        assertThat(actions).containsExactly("n1 to n2");
    }

    @Test
    void leaderStaysIfNoMemberCanBeCalled() {
        reports.running.forEach(HealthReport.Builder::clearRoundTripMs);

        checks(60);
        assertThat(actions).isEmpty();
    }

    @Test
    void leaderOfAnOlderVersionStaysWhileItCanBeCalled() {
        reports.silence("n1");

        checks(60);
        assertThat(actions).isEmpty();
    }

    @Test
    void leaderBehindASlowNetworkTransfers() {
        reports.n1.putRoundTripMs("n2", 600).putRoundTripMs("n3", 600);
        reports.n2.putRoundTripMs("n1", 600);
        reports.n3.putRoundTripMs("n1", 600);

        checks(10);
        assertThat(actions).containsExactly("n1 to n2");
    }

    @Test
    void slownessThatFollowsTheLeaderDoesNotKeepMovingIt() {
        for (HealthReport.Builder leader : reports.running) {
            reports.running.forEach(member -> member.setTerm(member.getTerm() + 1)
                    .setLeader(leader.getMember())
                    .setMedianSyncMs(1));
            leader.setMedianSyncMs(500);
            checks(4);
        }

        checks(Failover.RESIGNED_CHECKS - 20);
        assertThat(actions).containsExactly("n1 to n2", "n2 to n3");
    }

    @Test
    void leaderStaysIfAllMembersAreSlow() {
        long seed = Long.getLong("store.seed", 44);
        Random random = new Random(seed);
        for (int i = 0; i < 1_000; i++) {
            long base = 150 + i * 10L;
            for (HealthReport.Builder member : reports.running) {
                member.setLastSyncMs(random.nextLong(base, 3 * base))
                        .setMedianSyncMs(random.nextLong(base, 3 * base))
                        .setPendingSyncMs(random.nextLong(3 * base))
                        .setSyncedIndex(random.nextInt(10));
                List.copyOf(member.getRoundTripMsMap().keySet())
                        .forEach(peer -> member.putRoundTripMs(peer, random.nextLong(base, 3 * base)));
            }
            checks(1);
        }

        assertThat(actions).as("seed %d", seed).isEmpty();
    }

    @Test
    void memberThatHasJustStartedIsNotTheFirstChoice() {
        reports.n1.setDiskShort(true);
        reports.n2.setReady(false);
        checks(2);

        assertThat(actions).containsExactly("n1 to n3");
    }
}
