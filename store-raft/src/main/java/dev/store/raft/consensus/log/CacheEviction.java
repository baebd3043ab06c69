package dev.store.raft.consensus.log;

import dev.store.raft.consensus.internals.RatisInternals;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * The thread that drops segments of the log from memory. Ratis 3.3.0 waits for its end while it holds the log's write lock, which
 * that thread may be waiting for (SegmentedRaftLog.close). Each new term begins a segment and so wakes the thread: a member that
 * stops just after the leader would never close its files.
 */
public final class CacheEviction {
    private CacheEviction() {}

    /** Ends it; to be called before the log is closed, and without its lock. */
    public static void end(RaftLog log) {
        ((AwaitToRun) RatisInternals.read(log, SegmentedRaftLog.class, "cacheEviction")).close();
    }
}
