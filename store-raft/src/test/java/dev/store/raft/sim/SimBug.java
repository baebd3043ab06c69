package dev.store.raft.sim;

/** A bug that can be injected into the simulation, to show that its checks would find a similar one. */
enum SimBug {
    NONE(""),
    /** One event of a revision is not passed to the hub. */
    EVENT_DROPPED("Atomic|Reliable"),
    /** A batch of events is delivered twice. */
    EVENTS_REPEATED("Unique"),
    /** A batch of events is lost on its way to the consumer. */
    EVENTS_LOST("Reliable|Atomic|Bookmarkable"),
    /** A watcher resumes at a different revision than it asked for. */
    RESUMED_ELSEWHERE("Resumable"),
    /** Two batches of events are reordered on their way to the consumer. */
    EVENTS_REORDERED("Ordered|Unique|Reliable|Atomic"),
    /** The flag that more fragments of the revision follow is lost. */
    FRAGMENT_MARK_LOST("Atomic"),
    /** A progress notification names the keyspace's revision instead of the delivered one. */
    PROGRESS_TOO_EARLY("Bookmarkable"),
    /** An expiry is applied without checking the lease's epoch or the term. */
    EXPIRY_WITHOUT_EPOCH_AND_TERM("Lease"),
    /** Commands and clock stamps of a deposed leader take effect in a later term. */
    TERM_NOT_FENCED("Lease"),
    /** A member acknowledges keepalives without confirming its leadership. */
    KEEPALIVE_WITHOUT_PROOF("Lease"),
    /** A keepalive does not wait for an expiry or checkpoint that was already proposed. */
    KEEPALIVE_WITHOUT_RENEWAL("Lease"),
    /** Retried operations are applied again. */
    NO_DEDUPLICATION("Exactly once"),
    /** After a crash, a member loses its applied index. */
    APPLIED_INDEX_NOT_STORED("Replicas agree|Revisions rise by one|Exactly once"),
    /** One member applies the commands of a batch in another order. */
    APPLY_ORDER_DIFFERS("Replicas agree");

    private final String caughtBy;

    SimBug(String caughtBy) {
        this.caughtBy = caughtBy;
    }

    /** A pattern for the names of the invariants that the bug violates. */
    String caughtBy() {
        return caughtBy;
    }
}
