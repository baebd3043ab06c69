package dev.store.raft.consensus.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberCalls;
import dev.store.raft.consensus.Cluster;
import dev.store.raft.consensus.UnreachableMember;
import dev.store.raft.consensus.leadership.LeaderCalls.Repeat;
import dev.store.raft.consensus.leadership.LeaderCalls.Target;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link LeaderCalls}. */
@Timeout(30)
class LeaderCallsTest {
    private static final Duration PATIENT = Duration.ofSeconds(20);
    private static final Duration IMPATIENT = Duration.ofMillis(100);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Map<MemberCalls, CompletableFuture<String>> answers =
            Collections.synchronizedMap(new IdentityHashMap<>());
    private final Target first = member("first");
    private final Target second = member("second");
    private volatile @Nullable Target leader = first;
    private final LeaderCalls calls = new LeaderCalls(() -> leader, timer);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aCallThatWaitsAtALeaderThatHangsIsMadeAtTheNextOne() {
        CompletableFuture<String> call = call(PATIENT, Repeat.HARMLESS);
        leader = second;
        answer(second).complete("renewed");
        assertThat(call.join()).isEqualTo("renewed");
    }

    @Test
    void theOldLeadersAnswerCountsAlsoWhenTheNextOneWasAsked() {
        CompletableFuture<String> call = call(PATIENT, Repeat.RECOGNISED);
        leader = second;
        Cluster.await("the next leader is asked", () -> answers.get(second.calls()) != null);
        answer(first).complete("done");
        assertThat(call.join()).isEqualTo("done");
    }

    @Test
    void aChangeThatCouldBeMadeTwiceIsNotRepeated() {
        CompletableFuture<String> call = call(PATIENT, Repeat.HARMFUL);
        leader = second;
        assertFails(call, ErrorCode.OUTCOME_UNKNOWN, "\"first\" received the request as the leader");
        assertThat(answers).doesNotContainKey(second.calls());
    }

    @Test
    void aTransferOfLeadershipIsAnsweredByWhoeverGaveItAway() {
        CompletableFuture<String> transfer = call(PATIENT, Repeat.AWAITED);
        CompletableFuture<String> other = call(PATIENT, Repeat.HARMFUL);
        leader = second;
        Cluster.await("the other call to fail", other::isDone);
        assertThat(transfer).isNotDone();
        answer(first).complete("second");
        assertThat(transfer.join()).isEqualTo("second");
    }

    @Test
    void theLastWordsOfADeposedLeaderAreHeard() {
        CompletableFuture<String> call = call(PATIENT, Repeat.HARMFUL);
        leader = second;
        answer(first).completeExceptionally(new StoreException(ErrorCode.NO_LEADER, "nothing was proposed"));
        answer(second).complete("done");
        assertThat(call.join()).isEqualTo("done");
    }

    @Test
    void withoutALeaderNothingWasProposedAndThatIsSaidWhenThePatienceEnds() {
        leader = null;
        assertFails(call(IMPATIENT, Repeat.HARMFUL), ErrorCode.NO_LEADER, "nothing was proposed");
    }

    @Test
    void whatALostLeaderMayHaveDoneIsNotDeniedLater() {
        CompletableFuture<String> call = call(Duration.ofSeconds(1), Repeat.RECOGNISED);
        leader = null;
        answer(first).completeExceptionally(new StoreException(ErrorCode.OUTCOME_UNKNOWN, "connection lost"));
        assertFails(call, ErrorCode.OUTCOME_UNKNOWN, "a previous leader received the request");
    }

    private static void assertFails(CompletableFuture<String> call, ErrorCode code, String message) {
        assertThatThrownBy(() -> Cluster.get(call))
                .isInstanceOfSatisfying(
                        StoreException.class, error -> assertThat(error.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }

    private CompletableFuture<String> call(Duration patience, Repeat repeat) {
        return calls.call(patience, repeat, member -> answers.computeIfAbsent(member, m -> new CompletableFuture<>()));
    }

    private CompletableFuture<String> answer(Target member) {
        return answers.computeIfAbsent(member.calls(), m -> new CompletableFuture<>());
    }

    private static Target member(String name) {
        return new Target(name, UnreachableMember.member(new StoreException(ErrorCode.INTERNAL, "not called")), false);
    }
}
