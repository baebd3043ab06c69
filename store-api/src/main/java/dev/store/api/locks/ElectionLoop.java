package dev.store.api.locks;

import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The leader election loop: a thread that campaigns, runs the task while it is the leader, and campaigns again. */
final class ElectionLoop implements Leadership {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(100), Duration.ofSeconds(5));

    private final Calls calls;
    private final Supplier<CompletableFuture<HeldLock>> campaign;
    private final LeaderWork work;
    private final Thread thread;
    private @Nullable CompletableFuture<HeldLock> waits;
    private boolean working;
    private boolean closed;

    /** The last error that was reported since this loop last led. Only its thread uses it. */
    private @Nullable ErrorCode reported;

    /**
     * Creates the loop.
     *
     * @param campaign campaigns once
     */
    ElectionLoop(Calls calls, String name, Supplier<CompletableFuture<HeldLock>> campaign, LeaderWork work) {
        this.calls = calls;
        this.campaign = campaign;
        this.work = work;
        this.thread = new Thread(this::run, "store-leader-" + name);
        thread.setDaemon(true);
    }

    ElectionLoop start() {
        thread.start();
        return this;
    }

    private void run() {
        int failures = 0;
        while (true) {
            CompletableFuture<HeldLock> pending = campaign.get();
            synchronized (this) {
                if (closed) {
                    pending.cancel(false);
                    return;
                }
                waits = pending;
            }
            boolean done = false;
            try (HeldLock lock = pending.get()) {
                reported = null;
                done = workUnder(lock);
            } catch (InterruptedException | CancellationException e) {
                // Closed; this is checked below.
            } catch (ExecutionException e) {
                report(GrpcErrors.fromGrpc(e.getCause() == null ? e : e.getCause()));
            }
            failures = done ? 0 : failures + 1;
            if (!pause(BACKOFF.pauseNanos(failures))) {
                return;
            }
        }
    }

    /** Reports an error that needs a person, once. The loop goes on, so that a permission that is granted later takes effect. */
    private void report(StoreException error) {
        boolean lasting = switch (error.code()) {
            case INVALID_ARGUMENT,
                    TOO_LARGE,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    LOCK_MISMATCH,
                    QUOTA_EXCEEDED,
                    NO_SPACE,
                    UNIMPLEMENTED -> true;
            default -> false;
        };
        if (lasting && error.code() != reported) {
            reported = error.code();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
        }
    }

    /**
     * Returns whether the task finished normally. An exception while it leads goes to the uncaught exception handler.
     */
    private boolean workUnder(HeldLock lock) {
        if (!begin()) {
            return true;
        }
        CompletableFuture<?> lost = lock.lost();
        var _ = lost.thenAccept(cause -> interruptWork());
        try {
            work.lead(lock);
            return true;
        } catch (Exception | Error e) {
            if (!lost.isDone() && !(e instanceof InterruptedException)) {
                thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
            }
            return false;
        } finally {
            end();
        }
    }

    private synchronized boolean begin() {
        working = !closed;
        return working;
    }

    private synchronized void end() {
        working = false;
        // Clear the interrupt, which was meant for the finished task.
        var _ = Thread.interrupted();
    }

    private synchronized void interruptWork() {
        if (working) {
            thread.interrupt();
        }
    }

    /** Sleeps, and returns whether the loop should continue. */
    private synchronized boolean pause(long nanos) {
        long end = System.nanoTime() + nanos;
        try {
            for (long left = nanos; !closed && !calls.closed() && left > 0; left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            // Only close() interrupts this thread.
        }
        return !closed && !calls.closed();
    }

    @Override
    public synchronized boolean leads() {
        return working;
    }

    @Override
    public void close() {
        CompletableFuture<HeldLock> pending;
        synchronized (this) {
            closed = true;
            pending = waits;
            interruptWork();
            notifyAll();
        }
        if (pending != null) {
            pending.cancel(false);
        }
        if (Thread.currentThread() == thread) {
            return; // Called from the task itself.
        }
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
