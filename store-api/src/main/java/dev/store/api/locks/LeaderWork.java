package dev.store.api.locks;

/** The task that a process runs while it is the elected leader; see {@link LockClient#lead}. */
@FunctionalInterface
public interface LeaderWork {
    /**
     * Runs the task. The thread is interrupted if leadership is lost, and returning resigns. Writes should require the
     * lock's fencing token, because the interrupt can come late.
     */
    void lead(HeldLock lock) throws Exception;
}
