package dev.store.server.kernel.subscription;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigAck;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to changes. Its stream pulls a message whenever the connection has room, so a slow client causes no
 * queue of messages. Only the stream's pump calls the methods of this class.
 */
public abstract class Subscription {
    private record Wait(CompletableFuture<?> future, Runnable then) {}

    private final Subscriber subscriber;
    private @Nullable Wait wait;

    protected Subscription(Subscriber subscriber) {
        this.subscriber = subscriber;
    }

    /** The next serialized message; null if there is none now. An exception ends the subscription. */
    public abstract @Nullable ByteString next();

    /** Releases the subscription's resources. Called once. */
    public abstract void close();

    /** Estimates the heap that the subscription needs beside its stream. */
    public abstract int sizeBytes();

    /** The services and traffic policies that the subscription covers. Any thread may call this method. */
    public Stream<SubscribedClients.Interest> interests() {
        return Stream.empty();
    }

    /** Records the client's acknowledgement of a version. */
    public void acknowledge(ConfigAck ack) {
        throw new StoreException(
                ErrorCode.INVALID_ARGUMENT, "command: ack (expected: only for a subscription to configuration)");
    }

    /** Takes an acknowledgement that arrived just before the stream closed. Returns false if it is invalid. */
    public final boolean acknowledgeLast(ConfigAck ack) {
        try {
            acknowledge(ack);
            return true;
        } catch (StoreException e) {
            return false;
        }
    }

    /** The subscription's stream. Any thread may call this method. */
    public final Subscriber subscriber() {
        return subscriber;
    }

    /** Wakes the stream when a future has completed. The next call of {@link #isWaiting} then runs the action. */
    protected final void await(CompletableFuture<?> future, Runnable then) {
        wait = new Wait(future, then);
        if (!future.isDone()) {
            // The future must not keep a closed subscription alive.
            Subscriber stream = subscriber;
            var _ = future.whenComplete((done, failure) -> stream.wake());
        }
    }

    /** Whether the awaited future is still pending. If it has completed, runs its action or throws its failure. */
    protected final boolean isWaiting() {
        // An action may start another wait.
        while (wait != null && wait.future().isDone()) {
            Wait over = wait;
            wait = null;
            try {
                over.future().join();
            } catch (CompletionException e) {
                throw GrpcErrors.fromGrpc(e);
            }
            over.then().run();
        }
        return wait != null;
    }
}
