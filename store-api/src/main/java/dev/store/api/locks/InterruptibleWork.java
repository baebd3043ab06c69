package dev.store.api.locks;

import dev.store.api.error.StoreException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs a task on the caller's thread, and interrupts it if its lock is lost. */
final class InterruptibleWork {
    private final Thread thread = Thread.currentThread();
    private boolean ended;
    private boolean interrupted;

    private InterruptibleWork() {}

    static <T> T run(HeldLock lock, Callable<T> work) throws Exception {
        InterruptibleWork run = new InterruptibleWork();
        var lost = lock.lost();
        var _ = lost.thenAccept(cause -> run.interrupt());
        T done;
        try {
            done = work.call();
        } catch (Exception | Error e) {
            run.end();
            throwIfLost(lost.getNow(null), e);
            throw e;
        }
        run.end();
        throwIfLost(lost.getNow(null), null);
        return done;
    }

    private static void throwIfLost(@Nullable StoreException loss, @Nullable Throwable failure) {
        if (loss != null) {
            StoreException error =
                    new StoreException(loss.code(), String.valueOf(loss.getMessage()), loss.details(), loss);
            if (failure != null) {
                error.addSuppressed(failure);
            }
            throw error;
        }
    }

    private synchronized void interrupt() {
        if (!ended) {
            interrupted = true;
            thread.interrupt();
        }
    }

    private synchronized void end() {
        ended = true;
        if (interrupted) {
            // Clear the interrupt, which was meant for the finished task.
            var _ = Thread.interrupted();
        }
    }
}
