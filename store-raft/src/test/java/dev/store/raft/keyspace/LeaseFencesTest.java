package dev.store.raft.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.lease.LeaderLeaseKeeper;
import dev.store.raft.lease.LeaseObserver;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.storage.MemoryStore;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.CheckpointLeases;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.ExpireLeases;
import dev.store.raft.v1.LeaseDeadline;
import dev.store.raft.v1.LogBatch;
import dev.store.raft.v1.RenewLeases;
import dev.store.raft.v1.RevokeLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the fencing by term and epoch that keeps a deposed leader's commands from expiring a live lease. */
class LeaseFencesTest {
    private static final long TERM = 1;

    private final TestKeyspace test = new TestKeyspace(new MemoryStore());

    @Test
    void aSmallHeapAcceptsOnlyLeasesThatItCanEnd() {
        test.level = OldLevels.CLEANUP;
        test.heapDivisor = 8;
        test.apply(Commands.grant(7, 5_000));
        for (int i = 0; i < 600; i++) {
            test.apply(Commands.put("k".repeat(4_000) + i, "", 7));
        }
        assertThat(test.apply(Commands.revoke(7)).getRevokeLease().getDeleted()).isBetween(500L, 530L);
    }

    @Test
    void aRevocationFailsUnlessTheLeaseHoldsExactlyTheKeysOfItsDigest() {
        test.level = FeatureLevel.NEWEST;
        test.apply(Commands.grant(7, 5_000));
        test.apply(Commands.put("a", "", 7));
        Command revoke = Command.newBuilder()
                .setRevokeLease(RevokeLease.newBuilder()
                        .setLeaseId(7)
                        .setExpectedDigest(LeaseDigest.of(test.keyspace.leaseKeys(7))))
                .build();
        test.apply(Commands.put("b", "", 7));
        assertThat(test.apply(revoke).hasRevokeLease()).isFalse();
        assertThat(test.keyspace.leaseKeys(7)).hasSize(2);

        test.apply(Commands.put("b", ""));
        test.apply(Commands.put("a", "another value", 7));
        assertThat(test.apply(revoke).getRevokeLease().getDeleted()).isEqualTo(1);
    }

    @Test
    void aLevelThatOlderMembersApplyIgnoresTheDigest() {
        test.level = FeatureLevel.MINIMUM;
        test.apply(Commands.grant(7, 5_000));
        test.apply(Commands.put("a", "", 7));
        Command revoke = Command.newBuilder()
                .setRevokeLease(RevokeLease.newBuilder().setLeaseId(7).setExpectedDigest(LeaseDigest.of(List.of())))
                .build();
        assertThat(test.apply(revoke).getRevokeLease().getDeleted()).isEqualTo(1);
    }

    @Test
    void anExpiryOrCheckpointMadeInAnotherTermDoesNothing() {
        test.apply(Commands.grant(7, 5_000));
        test.leaseTimeMs = 100_000;
        LeaseState lease = lease();

        assertThat(touched(expire(lease, TERM + 1))).isZero();
        assertThat(touched(checkpoint(lease, TERM + 1))).isZero();
        assertThat(lease()).isEqualTo(lease);
        assertThat(touched(checkpoint(lease, TERM))).isEqualTo(1);
        assertThat(touched(expire(lease(), TERM))).isEqualTo(1);
        assertThat(test.keyspace.leases()).isEmpty();
    }

    @Test
    void aStampMadeInAnotherTermDoesNotMoveTheLeaseClock() {
        LogBatch late = LogBatch.newBuilder()
                .setWallTimeMs(5_000_000)
                .setLeaseTimeMs(900_000)
                .setLeaseTerm(TERM + 1)
                .addCommands(Commands.put("a", "1"))
                .build();
        test.keyspace.apply(new LogPosition(TERM, 0), late);
        assertThat(test.keyspace.leaseTimeMs()).isZero();
        assertThat(test.keyspace.wallTimeMs()).isEqualTo(5_000_000);

        test.keyspace.apply(
                new LogPosition(TERM, 1), late.toBuilder().setLeaseTerm(TERM).build());
        assertThat(test.keyspace.leaseTimeMs()).isEqualTo(900_000);
    }

    @Test
    void everyRenewalInTheLogOutdatesAnExpiryMadeBeforeIt() {
        test.apply(Commands.grant(7, 5_000));
        LeaseState seen = lease();
        assertThat(seen.keptAlive()).isTrue();
        test.apply(Command.newBuilder()
                .setRenewLeases(RenewLeases.newBuilder().addLeaseIds(7))
                .build());
        test.leaseTimeMs = 100_000;

        assertThat(touched(expire(seen, TERM))).isZero();
    }

    @Test
    void anExpiryMeantForAnEarlierLeaseOfTheSameIdDoesNothing() {
        test.apply(Commands.grant(7, 5_000));
        LeaseState earlier = lease();
        test.applyAll(Commands.revoke(7), Commands.grant(7, 5_000));
        test.leaseTimeMs = 100_000;

        assertThat(lease().epoch()).isGreaterThan(earlier.epoch());
        assertThat(touched(expire(earlier, TERM))).isZero();
    }

    private LeaseState lease() {
        return test.keyspace.lease(7).orElseThrow();
    }

    private int touched(Command command) {
        CommandResult result = test.apply(command);
        return result.getLeases().getLeaseIdsCount();
    }

    private static Command expire(LeaseState lease, long term) {
        return Command.newBuilder()
                .setExpireLeases(
                        ExpireLeases.newBuilder().addLeases(deadline(lease)).setTerm(term))
                .build();
    }

    private static Command checkpoint(LeaseState lease, long term) {
        return Command.newBuilder()
                .setCheckpointLeases(
                        CheckpointLeases.newBuilder().addLeases(deadline(lease)).setTerm(term))
                .build();
    }

    private static LeaseDeadline deadline(LeaseState lease) {
        return LeaseDeadline.newBuilder()
                .setLeaseId(lease.id())
                .setEpoch(lease.epoch())
                .setDeadlineMs(lease.deadlineMs())
                .build();
    }

    @Test
    void theLeaderKnowsALeaseBeforeViewsAndWatchersHearOfIt() {
        LeaderLeaseKeeper keeper = new LeaderLeaseKeeper(() -> 0, Duration.ofMinutes(2));
        keeper.lead(TERM, test.leaseTimeMs, List.of());
        List<Long> remainingMs = new ArrayList<>();

        new TestKeyspace(new MemoryStore(), keeper, () -> remainingMs.add(keeper.remainingMs(7)))
                .apply(Commands.grant(7, 60_000));

        assertThat(remainingMs).containsExactly(60_000L);
    }

    @Test
    void aLeaseBelongsToAnInstanceOnlyWhileItHasNoOtherKey() {
        List<Boolean> reported = new ArrayList<>();
        MemoryStore store = new MemoryStore();
        TestKeyspace observed = new TestKeyspace(
                store,
                new LeaseObserver() {
                    @Override
                    public void changed(LeaseState lease) {
                        reported.add(lease.instance());
                    }

                    @Override
                    public void removed(long leaseId) {}
                },
                () -> {});

        observed.applyAll(Commands.grant(7, 5_000), Commands.grant(8, 5_000));
        observed.apply(Commands.put("heartbeat", "", 7).toBuilder()
                .setArea(Area.AREA_RECORDS)
                .build());
        observed.apply(Commands.put("heartbeat", "", 8));
        assertThat(new TestKeyspace(store).keyspace.leases())
                .extracting(LeaseState::instance)
                .containsExactly(true, false);
        observed.apply(Commands.put("lock", "", 7).toBuilder()
                .setArea(Area.AREA_RECORDS)
                .build());

        assertThat(reported).containsExactly(false, false, true, false);
        assertThat(new TestKeyspace(store).keyspace.leases()).noneMatch(LeaseState::instance);
    }
}
