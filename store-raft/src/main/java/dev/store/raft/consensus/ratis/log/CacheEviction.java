package dev.store.raft.consensus.ratis.log;

import dev.store.raft.consensus.ratis.RatisInternals;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Stops the Ratis thread that evicts log segments from memory, to avoid a deadlock at shutdown. Ratis 3.3.1 joins that
 * thread while it holds the log's write lock, which the thread may be waiting for (SegmentedRaftLog.close). Each new
 * term starts a new segment file, which wakes the thread. A member that is stopped just after the leader sees a new
 * term at that moment, so it would deadlock and never close its files.
 */
public final class CacheEviction {
    private CacheEviction() {}

    /** Stops the thread. Call this before the log is closed, and without holding its lock. */
    public static void stop(RaftLog log) {
        ((AwaitToRun) RatisInternals.read(log, SegmentedRaftLog.class, "cacheEviction")).close();
    }
}
