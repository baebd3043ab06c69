package dev.store.api.locks;

import dev.store.api.Limits;
import dev.store.api.client.Calls;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.AwaitLatchRequest;
import dev.store.api.v1.AwaitLatchResponse;
import dev.store.api.v1.CountDownRequest;
import dev.store.api.v1.CountDownResponse;
import dev.store.api.v1.CreateLatchRequest;
import dev.store.api.v1.CreateLatchResponse;
import dev.store.api.v1.DeleteLatchRequest;
import dev.store.api.v1.DeleteLatchResponse;
import dev.store.api.v1.LocksGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed countdown latch, which releases all waiters when its count reaches zero. Created by
 * {@link LockClient#latch}.
 */
public final class Latch {
    private final Calls calls;
    private final String name;

    Latch(Calls calls, String name) {
        this.calls = calls;
        this.name = name;
    }

    /** Creates the latch, which exists until it is deleted. Fails with LATCH_EXISTS if the name is taken. */
    public CompletableFuture<Void> create(int count) {
        return calls.mutation(
                        LocksGrpc.getCreateLatchMethod(),
                        operation -> {
                            CreateLatchRequest.Builder request = CreateLatchRequest.newBuilder()
                                    .setNamespace(calls.namespace())
                                    .setName(name)
                                    .setCount(count);
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        CreateLatchResponse::getHeader)
                .thenApply(created -> null);
    }

    /** Decrements the count, and returns the remaining count. */
    public CompletableFuture<Integer> countDown() {
        return calls.mutation(
                        LocksGrpc.getCountDownMethod(),
                        operation -> {
                            CountDownRequest.Builder request = CountDownRequest.newBuilder()
                                    .setNamespace(calls.namespace())
                                    .setName(name);
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        CountDownResponse::getHeader)
                .thenApply(CountDownResponse::getRemaining);
    }

    /** Completes when the count reaches zero; waits for one day at most. */
    public CompletableFuture<Void> await() {
        return await(Limits.LOCK_WAIT_MAX);
    }

    /** Completes when the count reaches zero. Fails with WAIT_TIMEOUT if that takes longer than the given time. */
    public CompletableFuture<Void> await(Duration atMost) {
        LongPollCall<AwaitLatchRequest, AwaitLatchResponse> call = new LongPollCall<>(
                calls,
                LocksGrpc.getAwaitLatchMethod(),
                atMost.toMillis(),
                waitMs -> AwaitLatchRequest.newBuilder()
                        .setNamespace(calls.namespace())
                        .setName(name)
                        .setWaitMs(waitMs)
                        .build());
        AbandonableFuture<Void> open = new AbandonableFuture<>();
        open.whenAbandoned(() -> call.cancel(false));
        var _ = call.whenComplete((response, failure) -> {
            if (failure == null) {
                open.settle(null);
            } else {
                open.fail(GrpcErrors.unwrap(failure));
            }
        });
        var _ = call.start();
        return open;
    }

    /** Deletes the latch; LATCH_NOT_FOUND if there is none. */
    public CompletableFuture<Void> delete() {
        return calls.mutation(
                        LocksGrpc.getDeleteLatchMethod(),
                        operation -> {
                            DeleteLatchRequest.Builder request = DeleteLatchRequest.newBuilder()
                                    .setNamespace(calls.namespace())
                                    .setName(name);
                            return operation == null
                                    ? request.build()
                                    : request.setOperation(operation).build();
                        },
                        DeleteLatchResponse::getHeader)
                .thenApply(deleted -> null);
    }
}
