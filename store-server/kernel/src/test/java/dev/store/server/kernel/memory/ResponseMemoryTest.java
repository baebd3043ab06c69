package dev.store.server.kernel.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the memory budget for large responses. */
@Timeout(30)
class ResponseMemoryTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final AtomicLong nanos = new AtomicLong();
    private final ResponseMemory memory = new ResponseMemory(100, nanos::get);
    private final List<String> cutOff = new ArrayList<>();

    private ResponseMemory.Reservation hold(String caller, int bytes) {
        return memory.hold(bytes, () -> cutOff.add(caller));
    }

    @Test
    void aWaiterDoesNotInheritTheCancellationOfTheCallThatMadeRoom() {
        ResponseMemory.Reservation large = hold("first", 500);
        CompletableFuture<Context> resumedIn = memory.awaitRoom(LONG).thenApply(_ -> Context.current());

        try (Context.CancellableContext first = Context.ROOT.withCancellation()) {
            first.run(() -> memory.release(large));
        }

        assertThat(resumedIn.join().isCancelled()).isFalse();
    }

    @Test
    void oneResponseMayExceedTheBudgetAndLaterOnesWaitInOrder() {
        ResponseMemory.Reservation large = hold("first", 500);
        List<Integer> served = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int number = i;
            var _ = memory.awaitRoom(LONG).thenRun(() -> {
                served.add(number);
                hold("next", 60);
            });
        }
        assertThat(served).isEmpty();

        memory.release(large);
        memory.release(large);

        assertThat(served).as("two exceed the budget").containsExactly(0, 1);
        assertThat(memory.heldBytes()).isEqualTo(120);
        assertThat(cutOff).isEmpty();
    }

    @Test
    void aTimeoutReportsTheBytesInFlight() {
        hold("slow", 100);

        CompletableFuture<Void> room = memory.awaitRoom(Duration.ofMillis(10));

        assertThatThrownBy(room::join).satisfies(failure -> {
            assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.OVERLOADED);
            assertThat(failure).hasMessageContaining("responses in flight: 100 bytes (expected: less than 100");
        });
    }

    @Test
    void theOldestSlowReaderIsDisconnectedWhenOthersWait() {
        hold("slow", 60);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(40));
        hold("new", 60);
        memory.awaitRoom(LONG).isDone();
        assertThat(cutOff).isEmpty();

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(21));
        memory.awaitRoom(LONG).isDone();

        assertThat(cutOff).containsExactly("slow");
    }
}
