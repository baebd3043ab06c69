package dev.store.raft.watch;

/**
 * Statistics of the watch hub, for the status and for metrics.
 *
 * @param watchers the number of open watchers
 * @param synced the watchers that receive live events
 * @param behind the watchers that are reading a snapshot, the history or the ring
 * @param fellBehind how often a watcher's buffer has overflowed since startup
 * @param dispatchedRevision the last revision dispatched to the watchers
 * @param maxLag the largest number of revisions by which a watcher lags
 * @param ringBytes the memory of the ring of recent revisions, in bytes
 * @param ringRevisions the number of revisions in the ring
 * @param bufferedBytes the bytes in all watchers' buffers; a shared event counts once for each watcher
 */
public record WatchStats(
        int watchers,
        int synced,
        int behind,
        long fellBehind,
        long dispatchedRevision,
        long maxLag,
        long ringBytes,
        int ringRevisions,
        long bufferedBytes) {}
