package dev.store.server.keys.locks;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AwaitLatchResponse;
import dev.store.api.v1.ReadOptions;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One call that waits until a latch has reached zero. */
final class AwaitLatchCall extends WaitingCall<AwaitLatchResponse> {
    /** Used instead of the remaining count if the latch does not exist. */
    private static final int GONE = -1;

    private final LockId latch;
    private final LockContext context;
    private final long waitMs;

    AwaitLatchCall(LockId latch, long waitMs, LockContext context, StreamObserver<AwaitLatchResponse> observer) {
        super(observer, context.waitingCalls(), waitMs);
        this.latch = latch;
        this.context = context;
        this.waitMs = waitMs;
    }

    @Override
    void begin() {
        then(context.records().fresh(ReadOptions.getDefaultInstance()), this::await);
    }

    private void await(long revision) {
        CompletableFuture<Integer> open = context.barriers().await(latch, 0, state -> {
            int remaining = state.latch == null ? GONE : state.latch.getRemaining();
            return remaining > 0 ? null : remaining;
        });
        onCompletion(() -> open.cancel(false));
        if (!open.isDone()) {
            startTimeout();
        }
        then(open, outcome -> {
            if (outcome == GONE) {
                fail(LatchCalls.notFound(latch));
            } else {
                long shown = context.barriers().read(latch, state -> state.revision);
                respond(AwaitLatchResponse.newBuilder()
                        .setHeader(context.headers().at(Math.max(revision, shown)))
                        .build());
            }
        });
    }

    @Override
    CompletableFuture<Optional<AwaitLatchResponse>> withdraw() {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    StoreException timeoutError() {
        int remaining = context.barriers().read(latch, state -> state.latch == null ? 0 : state.latch.getRemaining());
        return new StoreException(
                ErrorCode.WAIT_TIMEOUT,
                "latch \"" + latch.name() + "\": " + remaining + " countdowns remain after " + waitMs
                        + " ms (expected: 0)");
    }
}
