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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link ReadIndex}. */
@Timeout(30)
class ReadIndexTest {
    private static final long TERM = 7;
    private static final Quorum THREE = new Quorum(Set.of("n1", "n2", "n3"), Set.of());
    private static final Quorum FIVE = new Quorum(Set.of("n1", "n2", "n3", "n4", "n5"), Set.of());

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private volatile ReadIndex.@Nullable Lead lead = new ReadIndex.Lead(TERM, 41, THREE);
    private final List<CompletableFuture<Boolean>> entries = new CopyOnWriteArrayList<>();
    private volatile boolean logFails;
    private final ReadIndex readIndex =
            new ReadIndex("n1", () -> lead, this::ask, this::append, timer, Runnable::run, Duration.ofSeconds(1));

    private record Call(String voter, CompletableFuture<MemberTerm> answer) {
        void confirms() {
            answer.complete(new MemberTerm(voter, TERM));
        }
    }

    private CompletableFuture<MemberTerm> ask(String voter) {
        Call call = new Call(voter, new CompletableFuture<>());
        calls.add(call);
        return call.answer;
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
    void ofThreeTheAskingFollowerInTheLeadersTermIsProofEnough() {
        assertThat(readIndex.readIndex(new MemberTerm("n3", TERM))).isCompletedWithValue(41L);
        assertThat(calls).isEmpty();
    }

    @Test
    void anAskerInAnotherTermProvesNothing() {
        for (long term : new long[] {TERM - 1, TERM + 1}) {
            calls.clear();
            CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("n3", term));

            assertThat(read).isNotDone();
            call(0).confirms();
            assertThat(read).isCompletedWithValue(41L);
        }
    }

    @Test
    void theLeadersOwnReadersNeedAnother() {
        CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("n1", TERM));

        assertThat(read).isNotDone();
        call(0).confirms();
        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void anAskerWhoDoesNotVoteProvesNothing() {
        stopTime();
        CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("learner", TERM));

        assertThat(read).isNotDone();
        assertThat(calls).hasSize(1);
    }

    @Test
    void ofFiveTheAskerAloneIsNotEnough() {
        stopTime();
        lead = new ReadIndex.Lead(TERM, 41, FIVE);

        CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("n3", TERM));

        assertThat(calls).hasSize(2);
        call(0).confirms();
        assertThat(read).isNotDone();
        call(1).confirms();
        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void whileMembersChangeBothMajoritiesMustConfirm() {
        lead = new ReadIndex.Lead(TERM, 41, new Quorum(Set.of("n1", "n4", "n5"), Set.of("n1", "n2", "n3")));

        CompletableFuture<Long> read = readIndex.readIndex(new MemberTerm("n2", TERM));
        assertThat(read).isNotDone();
        calls.stream().filter(call -> THREE.voters().contains(call.voter())).forEach(Call::confirms);
        assertThat(read).isNotDone();

        Cluster.await("a call to a new voter", () -> calls.stream()
                .anyMatch(call -> !THREE.voters().contains(call.voter())));
        calls.stream().filter(call -> !THREE.voters().contains(call.voter())).forEach(Call::confirms);
        Cluster.await("the index", () -> {
            calls.forEach(Call::confirms);
            return read.isDone();
        });
        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void aReaderWhoComesWhileVotersAreAskedIsNotServedByTheirAnswers() {
        stopTime();
        CompletableFuture<Long> first = readIndex.prove();
        CompletableFuture<Long> second = readIndex.prove();
        lead = new ReadIndex.Lead(TERM, 42, THREE);

        call(0).confirms();
        assertThat(first).isCompletedWithValue(41L);
        assertThat(second).isNotDone();

        call(1).confirms();
        assertThat(second).isCompletedWithValue(42L);
    }

    @Test
    void aVoterThatDoesNotAnswerIsNotWaitedForWhereAnotherConfirms() {
        CompletableFuture<Long> read = readIndex.prove();

        Call silent = call(0);
        Call other = call(1);
        assertThat(other.voter()).isNotEqualTo(silent.voter());
        other.confirms();
        assertThat(read).isCompletedWithValue(41L);

        // The next reader does not wait for the unresponsive voter at all.
        CompletableFuture<Long> next = readIndex.prove();
        assertThat(call(2).voter()).isEqualTo(other.voter());
        call(2).confirms();
        assertThat(next).isCompletedWithValue(41L);
    }

    @Test
    void aVoterThatFailedIsAskedAgainUntilItConfirms() {
        CompletableFuture<Long> read = readIndex.prove();
        StoreException gone = new StoreException(ErrorCode.UNREACHABLE, "gone");
        call(0).answer().completeExceptionally(gone);
        call(1).answer().completeExceptionally(gone);
        call(2).answer().completeExceptionally(gone);

        call(3).confirms();

        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void anAnswerUnderAnotherNameOrOfALaterTermProvesNothing() {
        CompletableFuture<Long> read = readIndex.prove();
        call(0).answer().complete(new MemberTerm("stranger", TERM));
        call(1).answer().complete(new MemberTerm(call(1).voter(), TERM + 1));

        assertThat(read).isNotDone();
        call(2).confirms();
        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void aLateAnswerToAnEarlierRoundProvesNothingForALaterOne() {
        CompletableFuture<Long> first = readIndex.prove();
        Call late = call(0);
        call(1).confirms();
        assertThat(first).isCompletedWithValue(41L);
        CompletableFuture<Long> second = readIndex.prove();

        late.confirms();

        assertThat(second).isNotDone();
    }

    @Test
    void whoDoesNotLeadSaysSoAtOnce() {
        lead = null;

        assertThat(failure(readIndex.prove())).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(failure(readIndex.readIndex(new MemberTerm("n2", TERM)))).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(calls).isEmpty();
    }

    @Test
    void withoutAMajorityReadersAreRefusedInTheEnd() {
        logFails = true;

        CompletableFuture<Long> read = readIndex.prove();

        assertThat(failure(read)).isEqualTo(ErrorCode.NO_LEADER);
    }

    @Test
    void lossOfLeadershipRefusesAllWhoWait() {
        CompletableFuture<Long> first = readIndex.prove();
        CompletableFuture<Long> second = readIndex.prove();

        readIndex.fail();

        assertThat(failure(first)).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(failure(second)).isEqualTo(ErrorCode.NO_LEADER);
    }

    @Test
    void aSingleVoterNeedsNobody() {
        lead = new ReadIndex.Lead(TERM, 5, new Quorum(Set.of("n1"), Set.of()));

        assertThat(readIndex.prove()).isCompletedWithValue(5L);
        assertThat(calls).isEmpty();
    }

    @Test
    void whereNoVoterAnswersAnEntryOfTheLogIsProofForThoseWhoCameBeforeIt() {
        CompletableFuture<Long> before = readIndex.prove();
        Cluster.await("an entry", () -> !entries.isEmpty());
        CompletableFuture<Long> after = readIndex.prove();
        assertThat(before).isNotDone();

        entries.get(0).complete(true);

        assertThat(before.join()).isEqualTo(41);
        assertThat(after).isNotDone();
    }

    @Test
    void whoComesBehindASlowRoundWaitsForOneEntryNotForTwo() {
        CompletableFuture<Long> first = readIndex.prove();
        Cluster.await("an entry", () -> !entries.isEmpty());
        CompletableFuture<Long> second = readIndex.prove();
        Cluster.await("another entry while the first is in flight", () -> entries.size() == 2);
        CompletableFuture<Long> third = readIndex.prove();

        entries.get(0).complete(true);
        entries.get(1).complete(true);

        assertThat(first).isCompletedWithValue(41L);
        assertThat(second).isCompletedWithValue(41L);
        assertThat(third).isNotDone();
    }

    @Test
    void readersWaitForTheirEntryAsLongAsAWriteWould() {
        CompletableFuture<Long> read = readIndex.prove();
        // Each of two voters is asked at most four times a second, so this takes longer than a round's two seconds.
        call(22);

        entries.get(0).complete(true);

        assertThat(read).isCompletedWithValue(41L);
    }

    @Test
    void anEntryThatIsCommittedInALaterTermProvesNothing() {
        CompletableFuture<Long> read = readIndex.prove();
        Cluster.await("an entry", () -> !entries.isEmpty());

        lead = new ReadIndex.Lead(TERM + 2, 50, THREE);
        entries.get(0).complete(true);

        assertThat(failure(read)).isEqualTo(ErrorCode.NO_LEADER);
    }
}
