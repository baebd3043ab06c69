package dev.store.server.core.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the asynchronous semaphore. */
class TurnsTest {
    private final Turns turns = new Turns(1);

    @Test
    void thoseWhoWaitComeInOrderAndBeforeWhoOnlyTries() {
        assertThat(turns.take("a")).isTrue();
        CompletableFuture<Void> b = turns.await("b");
        CompletableFuture<Void> c = turns.await("c");

        turns.leave("a");

        assertThat(b).isCompleted();
        assertThat(c).isNotDone();
        assertThat(turns.take("d")).isFalse();
    }

    @Test
    void whoHasLeftTheLineGetsNoTurn() {
        assertThat(turns.take("a")).isTrue();
        CompletableFuture<Void> b = turns.await("b");

        turns.leave("b");
        turns.leave("a");

        assertThat(b).isCompletedExceptionally();
        assertThat(turns.take("c")).isTrue();
    }

    @Test
    void whoLeavesTwiceEndsNoOtherTurn() {
        assertThat(turns.take("a")).isTrue();
        CompletableFuture<Void> b = turns.await("b");
        CompletableFuture<Void> c = turns.await("c");

        turns.leave("a");
        turns.leave("a");

        assertThat(b).isCompleted();
        assertThat(c).isNotDone();
    }
}
