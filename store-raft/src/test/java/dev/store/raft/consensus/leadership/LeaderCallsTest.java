package dev.store.raft.consensus.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberCalls;
import dev.store.raft.consensus.Cluster;
import dev.store.raft.consensus.UnreachableMember;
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
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(100);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Map<MemberCalls, CompletableFuture<String>> responses =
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
        CompletableFuture<String> call = call(LONG_TIMEOUT, RetrySafety.IDEMPOTENT);
        leader = second;
        response(second).complete("renewed");
        assertThat(call.join()).isEqualTo("renewed");
    }

    @Test
    void theOldLeadersResponseCountsEvenAfterARetryOnTheNextOne() {
        CompletableFuture<String> call = call(LONG_TIMEOUT, RetrySafety.DEDUPLICATED);
        leader = second;
        Cluster.await("the next leader is asked", () -> responses.get(second.calls()) != null);
        response(first).complete("done");
        assertThat(call.join()).isEqualTo("done");
    }

    @Test
    void aWriteThatIsNotIdempotentIsNotRetried() {
        CompletableFuture<String> call = call(LONG_TIMEOUT, RetrySafety.UNSAFE);
        leader = second;
        assertFails(call, ErrorCode.OUTCOME_UNKNOWN, "\"first\" received the request as the leader");
        assertThat(responses).doesNotContainKey(second.calls());
    }

    @Test
    void aLeadershipTransferWaitsForTheOldLeadersResponse() {
        CompletableFuture<String> transfer = call(LONG_TIMEOUT, RetrySafety.AWAITED);
        CompletableFuture<String> other = call(LONG_TIMEOUT, RetrySafety.UNSAFE);
        leader = second;
        Cluster.await("the other call to fail", other::isDone);
        assertThat(transfer).isNotDone();
        response(first).complete("second");
        assertThat(transfer.join()).isEqualTo("second");
    }

    @Test
    void aPromptResponseFromADeposedLeaderIsUsed() {
        CompletableFuture<String> call = call(LONG_TIMEOUT, RetrySafety.UNSAFE);
        leader = second;
        response(first).completeExceptionally(new StoreException(ErrorCode.NO_LEADER, "nothing was proposed"));
        response(second).complete("done");
        assertThat(call.join()).isEqualTo("done");
    }

    @Test
    void withoutALeaderTheTimeoutReportsThatNothingWasProposed() {
        leader = null;
        assertFails(call(SHORT_TIMEOUT, RetrySafety.UNSAFE), ErrorCode.NO_LEADER, "nothing was proposed");
    }

    @Test
    void anUnknownOutcomeStaysUnknownAfterAFailedRetry() {
        CompletableFuture<String> call = call(Duration.ofSeconds(1), RetrySafety.DEDUPLICATED);
        leader = null;
        response(first).completeExceptionally(new StoreException(ErrorCode.OUTCOME_UNKNOWN, "connection lost"));
        assertFails(call, ErrorCode.OUTCOME_UNKNOWN, "a previous leader received the request");
    }

    private static void assertFails(CompletableFuture<String> call, ErrorCode code, String message) {
        assertThatThrownBy(() -> Cluster.get(call))
                .isInstanceOfSatisfying(
                        StoreException.class, error -> assertThat(error.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }

    private CompletableFuture<String> call(Duration timeout, RetrySafety repeat) {
        return calls.call(timeout, repeat, member -> responses.computeIfAbsent(member, m -> new CompletableFuture<>()));
    }

    private CompletableFuture<String> response(Target member) {
        return responses.computeIfAbsent(member.calls(), m -> new CompletableFuture<>());
    }

    private static Target member(String name) {
        return new Target(name, UnreachableMember.member(new StoreException(ErrorCode.INTERNAL, "not called")), false);
    }
}
