package dev.store.raft.consensus.leadership;

/** Whether a call is safe to retry. */
public enum RetrySafety {
    /** The call is idempotent: it reads, or renews leases. */
    IDEMPOTENT,
    /**
     * The keyspace deduplicates the call, and returns the first result to the retry. Whether the first attempt was
     * applied may stay unknown.
     */
    DEDUPLICATED,
    /** A retry may apply the write twice. */
    UNSAFE,
    /**
     * A retry may apply the change twice. The call keeps waiting for the member that received it, because the
     * change is slow and may itself move the leadership.
     */
    AWAITED
}
