package dev.store.server.core.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.server.testing.AnswersTaken;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests backpressure, cancellation and failure of a response stream. */
class AnswerStreamTest {
    private final AnswersTaken<Integer> call = new AnswersTaken<>();
    private final Counting stream = new Counting();

    /** Counts to ten. */
    private final class Counting extends AnswerStream<Integer> {
        private int next;
        private int released;
        private boolean underWay;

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
        protected boolean mayBeLeft() {
            return !underWay;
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
    void asMuchIsWrittenAsTheCallerTakes() {
        call.room = 3;
        stream.wake();
        assertThat(call.answers).containsExactly(1, 2, 3);
        assertThat(stream.ended()).isNotDone();

        call.room = 100;
        stream.wake();
        assertThat(call.answers).hasSize(10);
        assertThat(call.completed).isTrue();
        assertThat(stream.ended()).isDone();
        assertThat(stream.released).isEqualTo(1);
    }

    @Test
    void aCallerWhoHasGoneIsToldNothing() {
        call.room = 3;
        stream.wake();

        call.cancel();
        call.room = 100;
        stream.fail(new IllegalStateException("late"));

        assertThat(call.answers).hasSize(3);
        assertThat(call.failure).isNull();
        assertThat(stream.released).isEqualTo(1);
    }

    @Test
    void whatIsUnderWayElsewhereIsWaitedForAfterTheCallerHasGone() {
        stream.underWay = true;
        call.cancel();
        assertThat(stream.ended()).isNotDone();

        stream.underWay = false;
        stream.wake();

        assertThat(stream.ended()).isDone();
        assertThat(call.answers).isEmpty();
    }

    @Test
    void theFirstFailureEndsTheStreamAndIsTold() {
        call.room = 3;
        stream.wake();

        stream.fail(new StoreException(ErrorCode.NOT_READY, "the member is stopping"));
        call.room = 100;
        stream.wake();

        assertThat(GrpcErrors.fromGrpc(Objects.requireNonNull(call.failure)).code())
                .isEqualTo(ErrorCode.NOT_READY);
        assertThat(call.answers).hasSize(3);
        assertThat(stream.released).isEqualTo(1);
    }
}
