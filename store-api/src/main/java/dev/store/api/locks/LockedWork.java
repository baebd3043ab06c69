package dev.store.api.locks;

/** A task that runs while a lock is held; see {@link LockClient#holding}. */
@FunctionalInterface
public interface LockedWork<T> {
    /** Runs the task. The thread is interrupted if the lock is lost. Writes should require the lock's fencing token. */
    T work(HeldLock lock) throws Exception;
}
