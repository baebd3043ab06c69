package dev.store.raft.consensus.health;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.store.raft.lease.LeaderLeaseKeeper;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.HealthReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests which reports make the leader pause expiry. */
@Isolated("reads the log")
class HeartbeatTroubleTest {
    private static final ClientLoad NORMAL = ClientLoad.CLIENT_LOAD_UNSPECIFIED;
    private static final ClientLoad BACKLOG = ClientLoad.CLIENT_LOAD_BACKLOG;
    private static final ClientLoad DELAYED = ClientLoad.CLIENT_LOAD_DELAYED;

    private long nanos;
    private final LeaderLeaseKeeper keeper = new LeaderLeaseKeeper(() -> nanos);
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
    void theLogBlamesTheLimitOnlyIfThePauseHasReachedIt() {
        Logger logger = (Logger) LoggerFactory.getLogger(HeartbeatTrouble.class);
        List<String> resumptions = new ArrayList<>();
        AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getLevel().equals(Level.INFO)) {
                    resumptions.add(event.getFormattedMessage());
                }
            }
        };
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        try {
            elect(1);
            pausesAfter(3, DELAYED);
            keeper.follow();
            pausesAfter(1, DELAYED);

            elect(1);
            pausesAfter(3, DELAYED);
            nanos += TimeUnit.MINUTES.toNanos(2);
            pausesAfter(1, DELAYED);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }

        assertThat(resumptions)
                .containsExactly(
                        "expiry resumed",
                        "expiry resumed, because the pause reached its limit: member \"b\" delays heartbeats");
    }

    @Test
    void aBacklogCountsOnlyDuringARecovery() {
        elect(100);
        assertThat(pausesAfter(60, BACKLOG)).isTrue();
        assertThat(pausesAfter(HeartbeatTrouble.QUIET_CHECKS, NORMAL)).isFalse();
        assertThat(pausesAfter(1, BACKLOG)).as("a client's flood").isFalse();

        trouble.check(report("a", NORMAL), List.of());
        assertThat(pausesAfter(1, BACKLOG)).as("after a member has left").isTrue();
        assertThat(pausesAfter(HeartbeatTrouble.RECOVERY_CHECKS, BACKLOG)).isFalse();
    }

    @Test
    void aMemberThatReportsButAcceptsNoCallsIsLost() {
        elect(100);
        pausesAfter(HeartbeatTrouble.QUIET_CHECKS + 1, NORMAL);
        trouble.check(report("a", NORMAL).toBuilder().putRoundTripMs("b", 1).build(), List.of(report("b", BACKLOG)));
        assertThat(trouble.pause().cause()).isNull();

        assertThat(pausesAfter(1, BACKLOG)).as("without a round trip to b").isTrue();
    }

    @Test
    void aSmallClusterHasNoRecovery() {
        elect(99);
        assertThat(pausesAfter(1, BACKLOG)).isFalse();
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
                        .mapToObj(id -> new LeaseState(id, "default", 5_000, 0, 0, 1, true, 0, null))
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
