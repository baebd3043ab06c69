package dev.store.raft.consensus.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.ReplicaOptions;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.junit.jupiter.api.Test;

/** Tests {@link ElectionTimeouts}. */
class ElectionTimeoutsTest {
    private final ElectionTimeouts times = new ElectionTimeouts(
            new ReplicaOptions.Timings(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(10)));

    @Test
    void theFirstCampaignBeginsSoonAndWaitsForVotesAsLongAsAnyOther() {
        RaftProperties properties = times.atStart(new RaftProperties());
        assertThat(firstMax(properties)).isLessThanOrEqualTo(500);

        times.started(properties);
        assertThat(Rpc.firstElectionTimeoutMin(properties).toLong(TimeUnit.MILLISECONDS))
                .isEqualTo(1_000);
        assertThat(firstMax(properties)).isEqualTo(2_000);
    }

    @Test
    void aFollowerThatWakesSlightlyLateStillStartsAnElection() {
        assertThat(RaftServerConfigKeys.sleepDeviationThreshold(times.atStart(new RaftProperties()))
                        .toLong(TimeUnit.MILLISECONDS))
                .isEqualTo(1_000);
    }

    @Test
    void shortElectionTimeoutsHoldForTheFirstOneToo() {
        ElectionTimeouts quick = new ElectionTimeouts(
                new ReplicaOptions.Timings(Duration.ofMillis(50), Duration.ofMillis(90), Duration.ofSeconds(1)));
        assertThat(firstMax(quick.atStart(new RaftProperties()))).isEqualTo(90);
    }

    private static long firstMax(RaftProperties properties) {
        return Rpc.firstElectionTimeoutMax(properties).toLong(TimeUnit.MILLISECONDS);
    }
}
