package dev.store.server.etcd.concurrency;

import com.google.protobuf.ByteString;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.etcd.concurrency.EtcdWaitQueue.Position;
import dev.store.server.etcd.concurrency.EtcdWaitQueue.PositionState;
import dev.store.server.etcd.protocol.EtcdErrors;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@code Lock} or {@code Campaign} call, which joins a queue and gets its response when it is first.
 *
 * <p>It watches only the key directly ahead, so that a release wakes one waiter at a time, and its own key, which is
 * deleted when its lease expires. A cancelled call leaves the queue.
 *
 * @param <R> the response
 */
final class EtcdWaitingCall<R> {
    private final Caller caller;
    private final EtcdWaitQueue queue;
    private final ServerCallStreamObserver<R> call;
    private final BiFunction<Position, Long, R> toResponse;
    private final String keyDeletedMessage;
    private final AtomicBoolean finished = new AtomicBoolean();
    private volatile @Nullable Position joined;
    private volatile @Nullable DeletionWait wait;

    /**
     * Creates the call; {@link #start} starts it.
     *
     * @param toResponse builds the response from the position and the revision at which it was first
     * @param keyDeletedMessage the error text if the key is deleted while the call waits
     */
    EtcdWaitingCall(
            Caller caller,
            EtcdWaitQueue queue,
            ServerCallStreamObserver<R> call,
            BiFunction<Position, Long, R> toResponse,
            String keyDeletedMessage) {
        this.caller = caller;
        this.queue = queue;
        this.call = call;
        this.toResponse = toResponse;
        this.keyDeletedMessage = keyDeletedMessage;
    }

    /** Joins the queue with the given function, and waits. */
    void start(Function<EtcdWaitQueue, CompletableFuture<Position>> enter) {
        call.setOnCancelHandler(this::cancelled);
        step(() -> {
            queue.register(this);
            then(enter.apply(queue), this::onJoined);
        });
    }

    private void onJoined(Position position) {
        joined = position;
        if (finished.get()) {
            leave(position);
        } else if (position.alone()) {
            acquired(position, position.revision());
        } else {
            checkPosition(position, position.revision());
        }
    }

    private void acquired(Position position, long revision) {
        if (finish()) {
            call.onNext(toResponse.apply(position, revision));
            call.onCompleted();
        }
    }

    private void checkPosition(Position position, long revision) {
        then(queue.readState(position, revision), state -> onPositionState(position, state));
    }

    private void onPositionState(Position position, PositionState state) {
        if (!state.exists()) {
            fail(EtcdErrors.plain(keyDeletedMessage));
            return;
        }
        ByteString before = state.predecessor();
        if (before == null) {
            acquired(position, state.revision());
            return;
        }
        DeletionWait opened = DeletionWait.open(
                queue.context().replica().watchHub(),
                queue.context().executor(),
                List.of(scoped(before), scoped(position.key())),
                state.revision() + 1);
        wait = opened;
        if (finished.get()) {
            opened.close();
        }
        then(opened.done(), deleted -> checkPosition(position, state.revision() + 1));
    }

    private static ByteString scoped(ByteString key) {
        return Requests.key(ScopedKey.DEFAULT_NAMESPACE, key);
    }

    /** The client has cancelled the call, so it must not acquire a lock that it would not know of. */
    private void cancelled() {
        Position position = joined;
        if (finish() && position != null) {
            leave(position);
        }
    }

    private void leave(Position position) {
        // If this fails, the key is still deleted when its lease expires.
        var _ = queue.leave(caller, position.key(), position.createRevision());
    }

    /** Fails the call at shutdown. The client keeps its position when it retries on another member. */
    void stop() {
        if (finish()) {
            call.onError(EtcdErrors.stopped());
        }
    }

    /**
     * Fails the call and deletes its key from the queue. A client that gets an error does not know its key, and the key
     * would otherwise block other clients.
     */
    private void fail(Throwable failure) {
        Position position = joined;
        if (finish()) {
            if (position != null) {
                leave(position);
            }
            call.onError(EtcdErrors.of(failure));
        }
    }

    private boolean finish() {
        if (!finished.compareAndSet(false, true)) {
            return false;
        }
        queue.unregister(this);
        DeletionWait open = wait;
        if (open != null) {
            open.close();
        }
        return true;
    }

    private <T> void then(CompletableFuture<T> work, java.util.function.Consumer<T> next) {
        var _ = work.whenComplete((result, failure) -> {
            if (failure == null) {
                step(() -> next.accept(result));
            } else {
                fail(failure);
            }
        });
    }

    private void step(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            fail(e);
        }
    }
}
