package dev.store.raft.consensus.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.lease.LeaderLeaseKeeper;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.HealthReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests which reports make the leader pause expiry. */
class HeartbeatTroubleTest {
    private static final ClientLoad NORMAL = ClientLoad.CLIENT_LOAD_UNSPECIFIED;
    private static final ClientLoad DELAYED = ClientLoad.CLIENT_LOAD_DELAYED;

    private long nanos;
    private final LeaderLeaseKeeper keeper = new LeaderLeaseKeeper(() -> nanos, Duration.ofMinutes(2));
    private final HeartbeatTrouble trouble = new HeartbeatTrouble(keeper);
    private long term;

    @Test
    void aDelayOnAnyMemberPausesExpiryVisibly() {
        elect(1);
        assertThat(pausesAfter(3, DELAYED)).isTrue();
        assertThat(trouble.problem())
                .isEqualTo("expiry of leases and instances is paused: member \"b\" delays heartbeats");
        assertThat(pausesAfter(1, NORMAL)).isFalse();
        assertThat(trouble.problem()).isNull();
    }

    @Test
    void aMemberThatReportsButAcceptsNoCallsIsLost() {
        elect(1);
        trouble.check(report("a", NORMAL).toBuilder().putRoundTripMs("b", 1).build(), List.of(report("b", NORMAL)));
        keeper.complete(keeper.begin("b", "", List.of(1L)));
        nanos += TimeUnit.MILLISECONDS.toNanos(900);

        pausesAfter(1, NORMAL);

        assertThat(keeper.remainingMs(1)).isEqualTo(5_000);
    }

    @Test
    void aCallThatWaitedForAnElectionIsNoDelay() {
        elect(1);
        CompletableFuture<Boolean> call = trouble.observe(new CompletableFuture<>());
        pausesAfter(3, NORMAL);
        assertThat(trouble.load(term, "a")).isEqualTo(DELAYED);

        elect(1);
        assertThat(trouble.load(term, "a")).isEqualTo(NORMAL);
        pausesAfter(1, NORMAL);
        assertThat(trouble.load(term, "a")).isEqualTo(NORMAL);
        call.complete(true);
        pausesAfter(3, NORMAL);
        assertThat(trouble.load(term, "a")).isEqualTo(NORMAL);
    }

    @Test
    void aMemberThatIsCutOffReportsADelayWhileItRefusesKeepalives() {
        elect(1);
        trouble.noteCutOff();
        pausesAfter(HeartbeatTrouble.REFUSAL_CHECKS - 1, NORMAL);
        assertThat(trouble.load(term, "a")).isEqualTo(DELAYED);

        pausesAfter(1, NORMAL);
        assertThat(trouble.load(term, "a")).isEqualTo(NORMAL);
    }

    private void elect(int leases) {
        keeper.lead(
                ++term,
                0,
                LongStream.rangeClosed(1, leases)
                        .mapToObj(id -> new LeaseState(id, "default", 5_000, 0, 0, 1, true, 0, false, null))
                        .toList());
    }

    private boolean pausesAfter(int checks, ClientLoad follower) {
        for (int i = 0; i < checks; i++) {
            trouble.check(report("a", NORMAL), List.of(report("b", follower)));
        }
        return trouble.pause().cause() != null;
    }

    private HealthReport report(String member, ClientLoad load) {
        return HealthReport.newBuilder()
                .setMember(member)
                .setTerm(term)
                .setLeader("a")
                .setReady(true)
                .setClientLoad(load)
                .build();
    }
}
