package dev.store.raft.watch;

import dev.store.raft.keyspace.History;
import dev.store.raft.keyspace.KeyspaceView;

/**
 * Provides the history and views for data that the hub does not have in memory. The hub calls it for each read, because
 * the keyspace is replaced when a snapshot from another member is installed.
 *
 * <p>Both methods throw {@link dev.store.api.error.StoreException} with {@code NOT_READY} while there is no keyspace.
 * The hub then retries shortly.
 */
public interface WatchSource {
    /** The history of past changes. */
    History history();

    /** Opens a view of the currently applied state. The hub closes it. */
    KeyspaceView view();
}
