package dev.store.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.v1.MembershipChange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the retries of membership changes. */
class MembershipChangeRetrierTest {
    private static final MembershipChange REMOVAL =
            MembershipChange.newBuilder().setRemove("n4").build();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aChangeWaitsWhileAnotherIsInFlight() throws Exception {
        Queue<ErrorCode> refusals = new ArrayDeque<>(List.of(ErrorCode.MEMBERSHIP_BUSY, ErrorCode.MEMBERSHIP_BUSY));

        changes(refusals).change(REMOVAL).get(10, TimeUnit.SECONDS);

        assertThat(refusals).isEmpty();
    }

    @Test
    void aChangeThatFailsForAnotherReasonIsNotRetried() {
        Queue<ErrorCode> refusals = new ArrayDeque<>(List.of(ErrorCode.UNSAFE_MEMBERSHIP, ErrorCode.UNSAFE_MEMBERSHIP));

        assertThatThrownBy(() -> changes(refusals).change(REMOVAL).get(10, TimeUnit.SECONDS))
                .hasMessageContaining("refused");

        assertThat(refusals).hasSize(1);
    }

    @Test
    void aLearnerIsPromotedOnceItHasCaughtUp() throws Exception {
        Queue<ErrorCode> refusals = new ArrayDeque<>(List.of(ErrorCode.LEARNER_NOT_READY, ErrorCode.NO_LEADER));

        changes(refusals)
                .promote(MembershipChange.newBuilder().setPromote("n4").build())
                .get(10, TimeUnit.SECONDS);

        assertThat(refusals).isEmpty();
    }

    private MembershipChangeRetrier changes(Queue<ErrorCode> refusals) {
        return new MembershipChangeRetrier(
                change -> refusals.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(new StoreException(refusals.remove(), "refused")),
                timer);
    }
}
