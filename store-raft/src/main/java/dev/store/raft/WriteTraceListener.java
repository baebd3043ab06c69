package dev.store.raft;

import dev.store.raft.v1.TraceContext;

/** A listener that receives the timings of traced writes. */
@FunctionalInterface
public interface WriteTraceListener {
    /**
     * Called when this member has applied a write as the leader. It runs on the apply thread and must not block.
     *
     * @param caller the span that the write belongs to
     */
    void applied(TraceContext caller, Steps steps);

    /**
     * The timestamps of the stages of a write, from {@link System#nanoTime}.
     *
     * @param queuedAt when it was queued for a log entry
     * @param submittedAt when its entry was submitted to Raft for appending and replication
     * @param committedAt when a majority had the entry and apply began
     * @param appliedAt when it had been applied on this member
     */
    record Steps(long queuedAt, long submittedAt, long committedAt, long appliedAt) {}
}
