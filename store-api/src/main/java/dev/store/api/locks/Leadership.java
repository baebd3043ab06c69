package dev.store.api.locks;

/** A handle to this process's participation in a leader election; see {@link LockClient#lead}. */
public interface Leadership extends AutoCloseable {
    /** Whether the leader's task is running now. */
    boolean leads();

    /** Interrupts the task, waits for it to finish, and leaves the election. */
    @Override
    void close();
}
