package dev.store.server.kernel.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.server.testing.FakeResponseObserver;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests backpressure, cancellation and failure of a response stream. */
class ResponseStreamTest {
    private final FakeResponseObserver<Integer> call = new FakeResponseObserver<>();
    private final Counting stream = new Counting();

    /** Counts to ten. */
    private final class Counting extends ResponseStream<Integer> {
        private int next;
        private int released;
        private boolean inFlight;

        Counting() {
            super(call, Runnable::run);
        }

        @Override
        protected void work() {
            while (isWritable()) {
                next++;
                if (next == 10) {
                    complete(next);
                } else {
                    call().onNext(next);
                }
            }
        }

        @Override
        protected boolean canCloseOnCancel() {
            return !inFlight;
        }

        @Override
        protected void release() {
            released++;
        }
    }

    @BeforeEach
    void listen() {
        stream.listen();
    }

    @Test
    void theStreamWritesOnlyWhileTheClientIsReady() {
        call.room = 3;
        stream.wake();
        assertThat(call.responses).containsExactly(1, 2, 3);
        assertThat(stream.whenClosed()).isNotDone();

        call.room = 100;
        stream.wake();
        assertThat(call.responses).hasSize(10);
        assertThat(call.completed).isTrue();
        assertThat(stream.whenClosed()).isDone();
        assertThat(stream.released).isEqualTo(1);
    }

    @Test
    void nothingIsSentAfterACancellation() {
        call.room = 3;
        stream.wake();

        call.cancel();
        call.room = 100;
        stream.fail(new IllegalStateException("late"));

        assertThat(call.responses).hasSize(3);
        assertThat(call.failure).isNull();
        assertThat(stream.released).isEqualTo(1);
    }

    @Test
    void aCancelledStreamWaitsForWorkInFlight() {
        stream.inFlight = true;
        call.cancel();
        assertThat(stream.whenClosed()).isNotDone();

        stream.inFlight = false;
        stream.wake();

        assertThat(stream.whenClosed()).isDone();
        assertThat(call.responses).isEmpty();
    }

    @Test
    void theFirstFailureClosesTheStreamAndIsSent() {
        call.room = 3;
        stream.wake();

        stream.fail(new StoreException(ErrorCode.NOT_READY, "the member is stopping"));
        call.room = 100;
        stream.wake();

        assertThat(GrpcErrors.fromGrpc(Objects.requireNonNull(call.failure)).code())
                .isEqualTo(ErrorCode.NOT_READY);
        assertThat(call.responses).hasSize(3);
        assertThat(stream.released).isEqualTo(1);
    }
}
