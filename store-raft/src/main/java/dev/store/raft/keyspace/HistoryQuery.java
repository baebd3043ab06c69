package dev.store.raft.keyspace;

/**
 * The filters and page sizes for a read of the history.
 *
 * @param range the keys
 * @param puts whether to return puts
 * @param deletes whether to return deletions
 * @param previous whether to also fetch the previous records, unless they are compacted
 * @param pageBytes a page stops after the revision that reaches this size
 * @param partBytes a larger revision is split, so that it is never in memory as a whole; a part has at least one change
 */
public record HistoryQuery(
        KeyRange range, boolean puts, boolean deletes, boolean previous, int pageBytes, int partBytes) {}
