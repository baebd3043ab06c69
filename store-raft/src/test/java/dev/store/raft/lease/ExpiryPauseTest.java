package dev.store.raft.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.v1.Command;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how {@link LeaderLeaseKeeper} postpones expiry. */
class ExpiryPauseTest {
    private static final long TTL_MS = 10_000;
    private static final long STEP_MS = 250;

    private long nowMs;
    private final LeaderLeaseKeeper keeper = new LeaderLeaseKeeper(() -> nowMs * 1_000_000);
    private final Map<Long, Long> expiredAtMs = new HashMap<>();

    @Test
    void aLeaseIsLateByTheLengthOfTheTrouble() {
        lead(1);
        pass(4_000, null);
        pass(30_000, "busy");
        assertThat(keeper.pauseFor("busy")).isEqualTo(new ExpiryPause("busy", Duration.ofSeconds(30)));
        assertThat(keeper.leaseTimeMs())
                .as("the time that the next leader starts from")
                .isEqualTo(4_000);

        pass(TTL_MS, null);

        assertThat(expiredAtMs).containsEntry(1L, TTL_MS + 30_000);
    }

    @Test
    void endlessTroubleDoesNotKeepALeaseForever() {
        lead(1);
        pass(200_000, "busy");

        assertThat(expiredAtMs).containsEntry(1L, TTL_MS + 120_000);
        assertThat(keeper.pauseFor("busy").cause()).isNull();
    }

    @Test
    void intermittentTroubleStaysWithinTheBound() {
        lead(1);
        for (int i = 0; i < 20; i++) {
            pass(20_000, "busy");
            pass(1_000, null);
        }

        assertThat(expiredAtMs.get(1L)).isBetween(TTL_MS + 120_000, TTL_MS + 120_000 + TTL_MS / 5);
    }

    @Test
    void aStallOfTheLeaderCountsAsOneSecond() {
        lead(1);
        keeper.pauseFor(null);
        nowMs += 60_000;

        assertThat(keeper.due()).isEmpty();
        assertThat(keeper.remainingMs(1)).isEqualTo(TTL_MS - 1_000);
    }

    @Test
    void lateOwnersPostponeOnlyTheirNamespaceAndOnlyForFiveMinutes() {
        lead(100);
        for (long id = 1; id < 60; id++) {
            pass(6_000, null);
            renew(id);
        }

        assertThat(expiredAtMs)
                .containsEntry(1_000L, TTL_MS)
                .containsEntry(1L, 300_000L)
                .containsEntry(100L, 300_000L);
    }

    @Test
    void aDeadOwnerExpiresOnTimeIfTheOthersReturnOnTime() {
        lead(100);
        pass(3_000, null);
        LongStream.range(1, 100).forEach(this::renew);
        pass(8_000, null);

        assertThat(expiredAtMs).containsEntry(100L, TTL_MS);
    }

    @Test
    void anOwnerThatRenewsAfterTwoThirdsOfTheTtlGetsNoCheckpoint() {
        keeper.lead(1, 0, List.of(new LeaseState(1, "fleet", 30_000, 0, 0, 1, true, 0, null)));
        nowMs += 1_000;
        renew(1);
        nowMs += 21_000;
        assertThat(keeper.due()).isEmpty();
        nowMs += 2_000;
        assertThat(keeper.due()).singleElement().matches(Command::hasCheckpointLeases);
    }

    @Test
    void theLossOfAMemberRestartsATtlOnlyOnce() {
        lead(1);
        renew(1);
        pass(4_000, null);

        for (int i = 0; i < 10; i++) {
            keeper.memberLost();
            pass(3_000, null);
        }

        assertThat(expiredAtMs).containsEntry(1L, 4_000 + TTL_MS);
    }

    @Test
    void theLossOfAMemberRestartsATtlAfterACheckpoint() {
        keeper.lead(1, 0, List.of(new LeaseState(1, "fleet", 15_000, 0, 0, 1, true, 0, null)));
        renew(1);
        pass(13_000, null);
        keeper.changed(new LeaseState(1, "fleet", 15_000, 0, 0, 1, false, 0, null));

        keeper.memberLost();
        pass(20_000, null);

        assertThat(expiredAtMs).containsEntry(1L, 28_000L);
    }

    @Test
    void lateOwnersAreAlsoAwaitedAfterTheLossOfAMember() {
        lead(100);
        LongStream.rangeClosed(1, 100).forEach(this::renew);
        keeper.memberLost();
        pass(9_000, null);
        renew(1);
        pass(20_000, null);

        assertThat(expiredAtMs).containsEntry(100L, 19_000L).containsEntry(1_000L, TTL_MS);
    }

    @Test
    void aSecondFailureDoesNotEndTheWaitForLateOwners() {
        lead(100);
        pass(9_000, null);
        renew(1);
        keeper.memberLost();
        pass(20_000, null);

        assertThat(expiredAtMs).containsEntry(100L, 19_000L);
    }

    /** Starts a term with leases in one namespace, and lease 1000 in another. */
    private void lead(int leases) {
        keeper.lead(
                1,
                0,
                LongStream.concat(LongStream.rangeClosed(1, leases), LongStream.of(1_000))
                        .mapToObj(id ->
                                new LeaseState(id, id == 1_000 ? "other" : "fleet", TTL_MS, 0, 0, 1, true, 0, null))
                        .toList());
    }

    private void renew(long id) {
        keeper.complete(keeper.begin("fleet", List.of(id)));
    }

    private void pass(long millis, @Nullable String trouble) {
        for (long left = millis; left > 0; left -= STEP_MS) {
            keeper.pauseFor(trouble);
            nowMs += STEP_MS;
            for (Command command : keeper.due()) {
                command.getExpireLeases().getLeasesList().forEach(lease -> {
                    expiredAtMs.put(lease.getLeaseId(), nowMs);
                    keeper.removed(lease.getLeaseId());
                });
            }
        }
    }
}
