package dev.store.raft.consensus.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.ReplicaHealth.Fault;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the follower n2 concludes about itself. */
class SelfDiagnosisTest {

    private final Reports reports = new Reports();

    private SelfDiagnosis diagnosis() {
        return SelfDiagnosis.of(reports.seenBy(reports.n2), SelfDiagnosis.NO_CONTACT_CHECKS, List.of());
    }

    @Test
    void memberWithAStalledDiskSendsClientsAwayButForwardsKeepalives() {
        assertThat(diagnosis()).isEqualTo(SelfDiagnosis.HEALTHY);
        reports.n2.setPendingSyncMs(3_000).setSyncedIndex(9);

        assertThat(diagnosis().faults()).containsOnlyKeys(Fault.DISK_STALLED);
        assertThat(diagnosis().unready()).isTrue();
        assertThat(diagnosis().leftBehind()).isTrue();
        assertThat(diagnosis().refusal(true)).hasMessageContaining("disk is stalled");
        assertThat(diagnosis().refusal(false)).isNull();
    }

    @Test
    void memberKeepsItsClientsIfAllDisksAreSlow() {
        reports.running.forEach(member -> member.setLastSyncMs(3_000).setMedianSyncMs(3_000));
        assertThat(diagnosis().faults()).containsOnlyKeys(Fault.DISK_SLOW);
        reports.n2.setPendingSyncMs(3_000).setSyncedIndex(9);

        assertThat(diagnosis().faults()).containsOnlyKeys(Fault.DISK_STALLED);
        assertThat(diagnosis().unready()).isFalse();
        assertThat(diagnosis().leftBehind()).isFalse();
        assertThat(diagnosis().refusal(true)).isNull();
    }

    @Test
    void laggingMemberIsNotReadyAndLaterLosesItsSubscribersToAReadyMember() {
        reports.n2.setChecksBehind(3);
        assertThat(diagnosis().unready()).isTrue();
        assertThat(diagnosis().leftBehind()).isFalse();

        reports.n2.setChecksBehind(ClusterHealth.LEFT_BEHIND_CHECKS);
        assertThat(diagnosis().leftBehind()).isTrue();

        reports.running.forEach(member -> member.setReady(false));
        assertThat(diagnosis().leftBehind()).isFalse();
    }

    @Test
    void memberNamesThePortThatIsBlocked() {
        reports.n2.removeRoundTripMs("n1");
        assertThat(diagnosis().faults()).containsOnlyKeys(Fault.LEADER_UNREACHABLE);
        assertThat(diagnosis().unready()).isTrue();
        assertThat(diagnosis().refusal(false)).hasMessageContaining("cut off");

        reports.n2.putRoundTripMs("n1", 1).clearLeader();
        assertThat(diagnosis().faults()).containsOnlyKeys(Fault.NO_REPLICATION);
    }

    @Test
    void memberWaitsForAnElectionIfNoMemberHasALeader() {
        reports.running.forEach(member -> member.clearLeader().setReady(false));

        assertThat(diagnosis()).isEqualTo(SelfDiagnosis.HEALTHY);
    }
}
