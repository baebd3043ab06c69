package dev.store.raft.watch;

import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRange;

/**
 * The filters and the encoding that determine which events a watcher receives. Watchers with equal interests share
 * their deliveries.
 */
record Interest(KeyRange range, boolean puts, boolean deletes, boolean previous, EventEncoding encoding) {
    static Interest of(WatchSpec spec) {
        return new Interest(spec.range(), spec.puts(), spec.deletes(), spec.previous(), spec.encoding());
    }

    /** Whether the event's type matches. The key is not checked. */
    boolean wants(KeyEvent event) {
        return event.isDelete() ? deletes : puts;
    }
}
