package dev.store.raft.consensus.recovery;

import org.jspecify.annotations.Nullable;

/**
 * Handles a fatal error of a member: its disk, log or state machine failed, it was removed, or its state diverged. In
 * production the handler exits the process, so that a member that can no longer work does not appear to be running.
 */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Shuts the member down. Any thread may call this, even while it holds locks, so it must not wait for the replica.
     *
     * @param reason what happened and what to do, for the operator
     * @param cause the exception, if there was one
     */
    void fatal(String reason, @Nullable Throwable cause);

    /**
     * Asks for the member to be closed and started again with the same settings. Nothing has failed. Like
     * {@link #fatal}, it must not wait for the replica.
     *
     * @param reason why, for the operator
     */
    default void restart(String reason) {
        fatal(reason + "; start it again", null);
    }
}
