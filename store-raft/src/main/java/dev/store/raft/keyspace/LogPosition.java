package dev.store.raft.keyspace;

/**
 * The term and index of a Raft log entry.
 *
 * @param term the term of the leader that proposed it
 * @param index its index, from 0; -1 means "before the first entry"
 */
public record LogPosition(long term, long index) {
    /** Before the first entry of the log. */
    public static final LogPosition NONE = new LogPosition(0, -1);
}
