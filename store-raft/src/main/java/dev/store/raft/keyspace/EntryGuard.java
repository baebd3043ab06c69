package dev.store.raft.keyspace;

import dev.store.raft.v1.LogBatch;

/**
 * A hook around the application of each log entry, so that an entry that crashes the process can be identified and
 * skipped.
 */
public interface EntryGuard {
    /** Applies every entry and records nothing. */
    EntryGuard NONE = new EntryGuard() {
        @Override
        public boolean begin(LogPosition position, LogBatch entry) {
            return true;
        }

        @Override
        public void end() {}
    };

    /** Called before an entry is applied. Returns false to skip its commands, which all members must then do. */
    boolean begin(LogPosition position, LogBatch entry);

    /** Called after the entry was applied. */
    void end();
}
