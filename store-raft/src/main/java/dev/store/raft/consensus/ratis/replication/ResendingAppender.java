package dev.store.raft.consensus.ratis.replication;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * A log appender (the leader's replication loop for one follower) that resends entries in two cases in which Ratis
 * 3.3.1 would stall replication.
 *
 * <p>Case 1: the follower acknowledged entries and then lost them, for example in a torn write at the end of its log.
 * The leader must then lower the follower's next index below its match index. Ratis does that only when the follower
 * rejects a request with entries, never when it rejects a heartbeat
 * ({@code LogAppenderBase.getNextIndexForInconsistency}). From the eleventh consecutive failure on, Ratis also sleeps
 * after each failure. When it wakes, a heartbeat is due, so it sends the heartbeat instead of entries. The follower
 * would therefore receive no entries for the rest of the leader's term. This class lowers the next index after any
 * rejection.
 *
 * <p>Lowering the next index is safe. The follower skips entries that it already has, and acknowledges them only once
 * they are synced ({@code DurableAppends}). If it has already applied them, it returns the index to continue from.
 *
 * <p>Case 2: a connection broke, and an acknowledgement was lost with it. Ratis keeps the next index
 * ({@code GrpcLogAppender.resetClient}), and heartbeats do not advance the match index. A write that needs this
 * follower for its quorum would wait until the next write. This class resends the last entry, so that the follower
 * acknowledges it again.
 */
class ResendingAppender extends SnapshotAppender {
    ResendingAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        super(server, state, follower);
    }

    /** Called under the appender's lock, which guards the next index and the requests in flight. */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        FollowerInfo follower = getFollower();
        long lastSent = follower.getNextIndex() - 1;
        if (lastSent > Math.max(follower.getMatchIndex(), getRaftLog().getLastCommittedIndex())
                && lastSent > follower.getSnapshotIndex()
                && !hasAppendEntries()
                && !hasPendingDataRequests()
                && follower.getLastRpcResponseTime().elapsedTimeMs()
                        < getServer().properties().maxRpcTimeoutMs()) {
            follower.setNextIndex(lastSent);
        }
        return super.newAppendEntriesRequest(callId, heartbeat);
    }

    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
        // Repeating the same request would get the same reply.
        return replyNextIndex == requestFirstIndex && replyNextIndex > RaftLog.LEAST_VALID_LOG_INDEX
                ? replyNextIndex - 1
                : replyNextIndex;
    }
}
