package dev.store.server.compat.etcd;

import com.google.protobuf.ByteString;
import dev.store.raft.Caller;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.compat.etcd.Line.Place;
import dev.store.server.compat.etcd.Line.Sight;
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
final class LineCall<R> {
    private final Caller caller;
    private final Line line;
    private final ServerCallStreamObserver<R> call;
    private final BiFunction<Place, Long, R> answer;
    private final String whenLost;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable Place taken;
    private volatile @Nullable DeletionWait wait;

    /**
     * Creates the call; {@link #start} starts it.
     *
     * @param answer builds the response from the position and the revision at which it was first
     * @param whenLost the error text if the key is deleted while the call waits
     */
    LineCall(
            Caller caller,
            Line line,
            ServerCallStreamObserver<R> call,
            BiFunction<Place, Long, R> answer,
            String whenLost) {
        this.caller = caller;
        this.line = line;
        this.call = call;
        this.answer = answer;
        this.whenLost = whenLost;
    }

    /** Joins the queue with the given function, and waits. */
    void start(Function<Line, CompletableFuture<Place>> enter) {
        call.setOnCancelHandler(this::givenUp);
        step(() -> {
            line.admit(this);
            then(enter.apply(line), this::entered);
        });
    }

    private void entered(Place place) {
        taken = place;
        if (ended.get()) {
            leave(place);
        } else if (place.alone()) {
            served(place, place.revision());
        } else {
            look(place, place.revision());
        }
    }

    private void served(Place place, long revision) {
        if (end()) {
            call.onNext(answer.apply(place, revision));
            call.onCompleted();
        }
    }

    private void look(Place place, long revision) {
        then(line.look(place, revision), sight -> seen(place, sight));
    }

    private void seen(Place place, Sight sight) {
        if (!sight.there()) {
            fail(EtcdErrors.plain(whenLost));
            return;
        }
        ByteString before = sight.before();
        if (before == null) {
            served(place, sight.revision());
            return;
        }
        DeletionWait opened = DeletionWait.open(
                line.parts().replica().watchHub(),
                line.parts().executor(),
                List.of(scoped(before), scoped(place.key())),
                sight.revision() + 1);
        wait = opened;
        if (ended.get()) {
            opened.close();
        }
        then(opened.done(), deleted -> look(place, sight.revision() + 1));
    }

    private static ByteString scoped(ByteString key) {
        return Requests.key(ScopedKey.DEFAULT_NAMESPACE, key);
    }

    /** The client has cancelled the call, so it must not acquire a lock that it would not know of. */
    private void givenUp() {
        Place place = taken;
        if (end() && place != null) {
            leave(place);
        }
    }

    private void leave(Place place) {
        // If this fails, the key is still deleted when its lease expires.
        var unused = line.leave(caller, place.key(), place.madeAt());
    }

    /** Fails the call at shutdown. The client keeps its position when it retries on another member. */
    void stop() {
        if (end()) {
            call.onError(EtcdErrors.stopped());
        }
    }

    /** A client that gets an error does not know its key, so the key is deleted to keep it from blocking others. */
    private void fail(Throwable failure) {
        Place place = taken;
        if (end()) {
            if (place != null) {
                leave(place);
            }
            call.onError(EtcdErrors.of(failure));
        }
    }

    private boolean end() {
        if (!ended.compareAndSet(false, true)) {
            return false;
        }
        line.ended(this);
        DeletionWait open = wait;
        if (open != null) {
            open.close();
        }
        return true;
    }

    private <T> void then(CompletableFuture<T> work, java.util.function.Consumer<T> next) {
        var unused = work.whenComplete((result, failure) -> {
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
