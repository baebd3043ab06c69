package dev.store.raft.consensus.replication;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * An appender that resends entries that a follower acknowledged and then lost, for example in a torn write at the end
 * of its log.
 *
 * <p>Ratis 3.3.0 moves the next index back below the match index only in response to entries, never to a heartbeat
 * ({@code LogAppenderBase.getNextIndexForInconsistency}). From the eleventh consecutive failure on, it sleeps after
 * each one. By then a heartbeat is due and no entries are sent, so the follower waits for the rest of the leader's
 * term. Moving back is safe: a follower skips entries that it has, acknowledges them only once they are synced
 * ({@code DurableAppends}), and returns the index to continue from if they were applied.
 *
 * <p>It also asks again for an acknowledgement that was lost with its connection. Ratis keeps the next index then
 * ({@code GrpcLogAppender.resetClient}), and heartbeats do not move the match index, so a write that needs this
 * follower would wait for the next write.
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
