package dev.store.api.locks;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A future that cleans up when the caller abandons it by cancelling it, timing it out or completing it. The cleanup
 * runs first, so that the caller's own callbacks cannot delay it.
 */
final class AbandonableFuture<T> extends CompletableFuture<T> {
    private final AtomicBoolean decided = new AtomicBoolean();
    private @Nullable Runnable abandon;
    private boolean abandoned;

    /** Replaces the cleanup action. It runs immediately if the future is already abandoned. */
    void whenAbandoned(Runnable action) {
        synchronized (this) {
            if (!abandoned) {
                abandon = action;
                return;
            }
        }
        action.run();
    }

    /**
     * Completes with the result, null for {@link Void}. Returns false if the future was abandoned and the result must
     * be released.
     */
    boolean settle(@Nullable T value) {
        return decided.compareAndSet(false, true) && super.complete(value);
    }

    /** Completes with a failure. Returns false if the future was abandoned. */
    boolean fail(Throwable failure) {
        return decided.compareAndSet(false, true) && super.completeExceptionally(failure);
    }

    private boolean abandon() {
        if (!decided.compareAndSet(false, true)) {
            return false;
        }
        Runnable action;
        synchronized (this) {
            abandoned = true;
            action = abandon;
            abandon = null;
        }
        if (action != null) {
            action.run();
        }
        return true;
    }

    @Override
    public boolean complete(T value) {
        return abandon() && super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return abandon() && super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        return abandon() ? super.cancel(mayInterruptIfRunning) : isCancelled();
    }
}
