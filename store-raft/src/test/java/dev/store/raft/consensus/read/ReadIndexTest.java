package dev.store.raft.consensus.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberTerm;
import dev.store.raft.consensus.Cluster;
import dev.store.raft.consensus.leadership.Quorum;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link ReadIndex}. */
@Timeout(30)
@Order(1) // Its long waits would otherwise come last.
class ReadIndexTest {
    private static final long TERM = 7;
    private static final Quorum THREE = new Quorum(Set.of("n1", "n2", "n3"), Set.of());
    private static final Quorum FIVE = new Quorum(Set.of("n1", "n2", "n3", "n4", "n5"), Set.of());

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private volatile ReadIndex.@Nullable LeaderSample lead = new ReadIndex.LeaderSample(TERM, 41, THREE);
    private final List<CompletableFuture<Boolean>> entries = new CopyOnWriteArrayList<>();
    private volatile boolean logFails;
    private final ReadIndex readIndex =
            new ReadIndex("n1", () -> lead, this::probe, this::append, timer, Runnable::run, Duration.ofSeconds(1));

    private record Call(String voter, CompletableFuture<MemberTerm> response) {
        void confirms() {
            response.complete(new MemberTerm(voter, TERM));
        }
    }

    private CompletableFuture<MemberTerm> probe(String voter) {
        Call call = new Call(voter, new CompletableFuture<>());
        calls.add(call);
        return call.response;
    }

    private CompletableFuture<?> append() {
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        entries.add(committed);
        return logFails
                ? CompletableFuture.failedFuture(new StoreException(ErrorCode.OUTCOME_UNKNOWN, "late"))
                : committed;
    }

    private Call call(int number) {
        Cluster.await("call " + number, () -> calls.size() > number);
        return calls.get(number);
    }

    /** Blocks the timer, so that a slow response does not cause other voters to be asked. */
    private void stopTime() {
        timer.shutdown();
    }

    private static ErrorCode failure(CompletableFuture<Long> read) {
        Cluster.await("a failure", read::isCompletedExceptionally);
        return GrpcErrors.fromGrpc(read.handle((index, failure) -> failure).join())
                .code();
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void withThreeVotersARequesterInTheLeadersTermConfirmsIt() {
        assertThat(readIndex.readIndex(new MemberTerm("n3", TERM))).isCompletedWithValue(41L);
        assertThat(calls).isEmpty();
    }

    @Test
    void aRequesterInAnotherTermConfirmsNothing() {
        for (long term : new long[] {TERM - 1, TERM + 1}) {
            calls.clear();
            CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("n3", term));

            assertThat(read).isNotDone();
            call(0).confirms();
            assertThat(read).isCompletedWithValue(41L);
        }
    }

    @Test
    void theLeadersOwnReadsNeedAnotherVoter() {
        CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("n1", TERM));

        assertThat(read).isNotDone();
        call(0).confirms();
        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void aRequesterThatIsNotAVoterConfirmsNothing() {
        stopTime();
        CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("learner", TERM));

        assertThat(read).isNotDone();
        assertThat(calls).hasSize(1);
    }

    @Test
    void withFiveVotersTheRequesterAloneIsNotEnough() {
        stopTime();
        lead = new ReadIndex.LeaderSample(TERM, 41, FIVE);

        CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("n3", TERM));

        assertThat(calls).hasSize(2);
        call(0).confirms();
        assertThat(read).isNotDone();
        call(1).confirms();
        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void whileMembersChangeBothMajoritiesMustConfirm() {
        lead = new ReadIndex.LeaderSample(TERM, 41, new Quorum(Set.of("n1", "n4", "n5"), Set.of("n1", "n2", "n3")));

        CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("n2", TERM));
        assertThat(read).isNotDone();
        calls.stream().filter(call -> THREE.voters().contains(call.voter())).forEach(Call::confirms);
        assertThat(read).isNotDone();

        Cluster.await(
                "a call to a new voter",
                () -> calls.stream().anyMatch(call -> !THREE.voters().contains(call.voter())));
        calls.stream().filter(call -> !THREE.voters().contains(call.voter())).forEach(Call::confirms);
        Cluster.await("the index", () -> {
            calls.forEach(Call::confirms);
            return read.isDone();
        });
        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void aReadThatArrivesDuringARoundIsNotServedByThatRound() {
        stopTime();
        CompletableFuture<Long> first = readIndex.confirmLeadership();
        CompletableFuture<Long> second = readIndex.confirmLeadership();
        lead = new ReadIndex.LeaderSample(TERM, 42, THREE);

        call(0).confirms();
        assertThat(first).isCompletedWithValue(41L);
        assertThat(second).isNotDone();

        call(1).confirms();
        assertThat(second).isCompletedWithValue(42L);
    }

    @Test
    void anUnresponsiveVoterIsNotAwaitedIfAnotherConfirms() {
        CompletableFuture<Long> read = readIndex.confirmLeadership();

        Call silent = call(0);
        Call other = call(1);
        assertThat(other.voter()).isNotEqualTo(silent.voter());
        other.confirms();
        assertThat(read).isCompletedWithValue(41L);

        // The next reader does not wait for the unresponsive voter at all.
        CompletableFuture<Long> next = readIndex.confirmLeadership();
        assertThat(call(2).voter()).isEqualTo(other.voter());
        call(2).confirms();
        assertThat(next).isCompletedWithValue(41L);
    }

    @Test
    void aVoterThatFailedIsAskedAgainUntilItConfirms() {
        CompletableFuture<Long> read = readIndex.confirmLeadership();
        StoreException gone = new StoreException(ErrorCode.UNREACHABLE, "gone");
        call(0).response().completeExceptionally(gone);
        call(1).response().completeExceptionally(gone);
        call(2).response().completeExceptionally(gone);

        call(3).confirms();

        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void aResponseWithAnotherNameOrALaterTermConfirmsNothing() {
        CompletableFuture<Long> read = readIndex.confirmLeadership();
        call(0).response().complete(new MemberTerm("stranger", TERM));
        call(1).response().complete(new MemberTerm(call(1).voter(), TERM + 1));

        assertThat(read).isNotDone();
        call(2).confirms();
        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void aLateResponseToAnEarlierRoundDoesNotConfirmALaterOne() {
        CompletableFuture<Long> first = readIndex.confirmLeadership();
        Call late = call(0);
        call(1).confirms();
        assertThat(first).isCompletedWithValue(41L);
        CompletableFuture<Long> second = readIndex.confirmLeadership();

        late.confirms();

        assertThat(second).isNotDone();
    }

    @Test
    void aMemberThatIsNotTheLeaderFailsAtOnce() {
        lead = null;

        assertThat(failure(readIndex.confirmLeadership())).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(failure(readIndex.readIndex(new MemberTerm("n2", TERM)))).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(calls).isEmpty();
    }

    @Test
    void withoutAMajorityReadersAreRefusedInTheEnd() {
        logFails = true;

        CompletableFuture<Long> read = readIndex.confirmLeadership();

        assertThat(failure(read)).isEqualTo(ErrorCode.NO_LEADER);
    }

    @Test
    void losingLeadershipFailsAllWaitingReads() {
        CompletableFuture<Long> first = readIndex.confirmLeadership();
        CompletableFuture<Long> second = readIndex.confirmLeadership();

        readIndex.fail();

        assertThat(failure(first)).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(failure(second)).isEqualTo(ErrorCode.NO_LEADER);
    }

    @Test
    void aSingleVoterConfirmsItself() {
        lead = new ReadIndex.LeaderSample(TERM, 5, new Quorum(Set.of("n1"), Set.of()));

        assertThat(readIndex.confirmLeadership()).isCompletedWithValue(5L);
        assertThat(calls).isEmpty();
    }

    @Test
    void ifNoVoterRespondsANoOpEntryConfirmsEarlierReads() {
        CompletableFuture<Long> before = readIndex.confirmLeadership();
        Cluster.await("an entry", () -> !entries.isEmpty());
        CompletableFuture<Long> after = readIndex.confirmLeadership();
        assertThat(before).isNotDone();

        entries.get(0).complete(true);

        assertThat(before.join()).isEqualTo(41);
        assertThat(after).isNotDone();
    }

    @Test
    void aReadQueuedBehindASlowRoundWaitsForOneEntryNotTwo() {
        CompletableFuture<Long> first = readIndex.confirmLeadership();
        Cluster.await("an entry", () -> !entries.isEmpty());
        CompletableFuture<Long> second = readIndex.confirmLeadership();
        Cluster.await("another entry while the first is in flight", () -> entries.size() == 2);
        CompletableFuture<Long> third = readIndex.confirmLeadership();

        entries.get(0).complete(true);
        entries.get(1).complete(true);

        assertThat(first).isCompletedWithValue(41L);
        assertThat(second).isCompletedWithValue(41L);
        assertThat(third).isNotDone();
    }

    @Test
    void readersWaitForTheirEntryAsLongAsAWriteWould() {
        CompletableFuture<Long> read = readIndex.confirmLeadership();
        // Each of two voters is asked at most four times a second, so this takes longer than a round's two seconds.
        call(22);

        entries.get(0).complete(true);

        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void anEntryThatIsCommittedInALaterTermProvesNothing() {
        CompletableFuture<Long> read = readIndex.confirmLeadership();
        Cluster.await("an entry", () -> !entries.isEmpty());

        lead = new ReadIndex.LeaderSample(TERM + 2, 50, THREE);
        entries.get(0).complete(true);

        assertThat(failure(read)).isEqualTo(ErrorCode.NO_LEADER);
    }
}
