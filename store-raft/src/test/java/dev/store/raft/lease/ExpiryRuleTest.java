package dev.store.raft.lease;

import static dev.store.raft.v1.ClientLoad.CLIENT_LOAD_BACKLOG;
import static dev.store.raft.v1.ClientLoad.CLIENT_LOAD_DELAYED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.v1.ClientLoad;
import dev.store.raft.v1.Command;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests {@link ExpiryRule} through {@link LeaderLeaseKeeper}. */
class ExpiryRuleTest {
    private static final long TTL_MS = 10_000;
    private static final long MAX_EXTENSION_MS = 120_000;
    private static final long STEP_MS = 250;
    private static final long INSTANCE = 1;
    private static final long LOCK = 2;
    private static final Map<String, ClientLoad> CALM = Map.of();
    private static final Map<String, ClientLoad> B_DELAYS = Map.of("b", CLIENT_LOAD_DELAYED);
    private static final Map<String, ClientLoad> C_HAS_BACKLOG = Map.of("c", CLIENT_LOAD_BACKLOG);

    private long nowMs;
    private final LeaderLeaseKeeper keeper =
            new LeaderLeaseKeeper(() -> nowMs * 1_000_000, Duration.ofMillis(MAX_EXTENSION_MS));
    private final Map<Long, Long> expiredAtMs = new HashMap<>();

    @Test
    void aDelayExtendsOnlyTheLeasesOfItsMember() {
        lead(3);
        renew("b", 1);
        renew("a", 3);
        pass(4_000, CALM);
        pass(30_000, B_DELAYS);
        assertThat(keeper.observe(B_DELAYS))
                .isEqualTo(new ExpiryPause("member \"b\" delays heartbeats", Duration.ofSeconds(30)));
        assertThat(keeper.overdue()).isEqualTo(Duration.ofSeconds(24));
        pass(TTL_MS, CALM);

        assertThat(expiredAtMs).containsEntry(1L, TTL_MS + 30_000).containsEntry(3L, TTL_MS);
        assertThat(keeper.overdue()).isZero();
    }

    @Test
    void endlessTroubleKeepsALockForOneMoreTtlAndAnInstanceUntilTheLimit() {
        lead(2);
        pass(200_000, B_DELAYS);

        assertThat(expiredAtMs).containsEntry(LOCK, 2 * TTL_MS).containsEntry(INSTANCE, TTL_MS + MAX_EXTENSION_MS);
    }

    @Test
    void aBacklogExtendsOnlyALeaseWhoseOwnerMayHaveToConnect() {
        lead(7);
        renew("c", 1);
        renew("b", 3);
        renew("a", 5);
        renew("c", 5);
        pass(1_000, B_DELAYS);
        pass(20_000, C_HAS_BACKLOG);
        pass(TTL_MS, CALM);

        assertThat(expiredAtMs)
                .as("connected; left a slow member; behind a load balancer; not heard yet")
                .containsEntry(1L, TTL_MS)
                .containsEntry(3L, TTL_MS + 21_000)
                .containsEntry(5L, TTL_MS + 21_000)
                .containsEntry(7L, TTL_MS + 21_000);
    }

    @Test
    void aBacklogThatExtendsNoLeaseIsNoPause() {
        lead(1);
        renew("c", 1);
        pass(9_000, C_HAS_BACKLOG);

        assertThat(keeper.observe(C_HAS_BACKLOG)).isEqualTo(ExpiryPause.NONE);
    }

    @Test
    void anOwnerThatStaysWithItsNewMemberDependsOnlyOnThatOne() {
        lead(1);
        renew("b", 1);
        for (int i = 0; i <= ExpiryRule.SETTLED_AFTER_RENEWALS; i++) {
            renew("a", 1);
        }
        pass(30_000, B_DELAYS);

        assertThat(expiredAtMs).containsEntry(1L, TTL_MS);
    }

    @Test
    void anOwnerThatHasReturnedOnceAfterAnElectionMayStillHaveToConnect() {
        keeper.lead(1, 0, List.of(lease(1, TTL_MS, 0, true)));
        renew("a", 1);
        pass(30_000, C_HAS_BACKLOG);
        pass(TTL_MS, CALM);

        assertThat(expiredAtMs).containsEntry(1L, TTL_MS + 30_000);
    }

    @Test
    void aStallOfTheLeaderCountsAsOneSecond() {
        lead(1);
        renew("b", 1);
        keeper.observe(CALM);
        nowMs += 60_000;

        assertThat(keeper.due()).isEmpty();
        assertThat(keeper.remainingMs(1)).isEqualTo(TTL_MS - 1_000);
        assertThat(keeper.observe(CALM).total()).isEqualTo(Duration.ofSeconds(59));
    }

    @Test
    void theLossOfAMemberRestartsTheTtlsOfItsLeasesOnce() {
        lead(5);
        renew("b", 1);
        renew("a", 3);
        pass(4_000, CALM);

        for (int i = 0; i < 10; i++) {
            keeper.memberLost("b");
            pass(3_000, CALM);
        }

        assertThat(expiredAtMs)
                .containsEntry(1L, 4_000 + TTL_MS)
                .containsEntry(3L, TTL_MS)
                .containsEntry(5L, 4_000 + TTL_MS);
    }

    @Test
    void theLossOfAMemberRestartsATtlAfterACheckpoint() {
        keeper.lead(1, 0, List.of(lease(1, 15_000, 0, true)));
        renew("b", 1);
        pass(13_000, CALM);
        keeper.changed(lease(1, 15_000, 15_000, false));

        keeper.memberLost("b");
        pass(20_000, CALM);

        assertThat(expiredAtMs).containsEntry(1L, 28_000L);
    }

    @Test
    void aNewLeaderLearnsOfTroubleBeforeItExpiresAnOverdueLease() {
        keeper.lead(1, 60_000, List.of(lease(1, 15_000, 20_000, false)));
        pass(3_000, CALM);
        pass(10_000, C_HAS_BACKLOG);
        pass(10_000, CALM);

        assertThat(expiredAtMs).containsEntry(1L, 10_000 + ExpiryRule.SHORTEST_INHERITED.toMillis());
    }

    @Test
    void anOwnerThatRenewsAfterTwoThirdsOfTheTtlGetsNoCheckpoint() {
        keeper.lead(1, 0, List.of(lease(1, 30_000, 0, true)));
        nowMs += 1_000;
        renew("a", 1);
        nowMs += 21_000;
        assertThat(keeper.due()).isEmpty();
        nowMs += 2_000;
        assertThat(keeper.due()).singleElement().matches(Command::hasCheckpointLeases);
    }

    @Test
    void everyLeaseExpiresBetweenItsTtlAndItsLimit() {
        long seed = Long.getLong("store.seed", 7);
        Random random = new Random(seed);
        List<String> members = List.of("a", "b", "c");
        Map<Long, Long> renewedAtMs = new HashMap<>();
        lead(400);
        for (int step = 0; step < 400; step++) {
            for (long id = step + 1L; id <= 400; id++) {
                if (!expiredAtMs.containsKey(id) && random.nextBoolean()) {
                    renew(members.get(id % 5 == 0 ? random.nextInt(3) : (int) id % 3), id);
                    renewedAtMs.put(id, nowMs);
                }
            }
            String member = members.get(random.nextInt(3));
            if (random.nextInt(10) == 0) {
                keeper.memberLost(member);
            }
            pass(1_000, random.nextInt(20) == 0 ? CALM : Map.of(member, ClientLoad.forNumber(1 + random.nextInt(2))));
        }
        pass(TTL_MS + MAX_EXTENSION_MS, B_DELAYS);

        assertThat(expiredAtMs).hasSize(400);
        expiredAtMs.forEach((id, atMs) -> assertThat(atMs - renewedAtMs.getOrDefault(id, 0L))
                .as("seed %d, lease %d", seed, id)
                .isBetween(TTL_MS, TTL_MS + (id % 2 == 1 ? MAX_EXTENSION_MS : TTL_MS)));
    }

    /** Starts a term, and grants leases in it. */
    private void lead(int leases) {
        keeper.lead(1, 0, List.of());
        LongStream.rangeClosed(1, leases).forEach(id -> keeper.changed(lease(id, TTL_MS, 0, true)));
    }

    /** Leases with odd ids belong to instances. */
    private static LeaseState lease(long id, long ttlMs, long deadlineMs, boolean keptAlive) {
        return new LeaseState(id, "fleet", ttlMs, 0, deadlineMs, 1, keptAlive, 1, id % 2 == 1, null);
    }

    private void renew(String member, long id) {
        keeper.complete(keeper.begin(member, "fleet", List.of(id)));
    }

    private void pass(long millis, Map<String, ClientLoad> trouble) {
        for (long left = millis; left > 0; left -= STEP_MS) {
            keeper.observe(trouble);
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
