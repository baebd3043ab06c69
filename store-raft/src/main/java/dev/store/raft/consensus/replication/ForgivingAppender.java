package dev.store.raft.consensus.replication;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * Sends a follower again what it had acknowledged and then lost, a torn end of its log for example.
 *
 * <p>Ratis 3.3.0 goes back behind the match index only in answer to entries, never to a heartbeat
 * ({@code LogAppenderBase.getNextIndexForInconsistency}), and from the eleventh failure in a row on it sleeps after each,
 * whereupon a heartbeat is due and no entries are sent: such a follower waits for as long as the leader leads. Going back
 * is safe: a follower skips entries that it has, acknowledges them only once they are synced ({@code DurableAppends}), and
 * says where to go on if they were applied.
 *
 * <p>Also asks again for an acknowledgement that was lost with its connection. Ratis keeps the next index then ({@code
 * GrpcLogAppender.resetClient}), and heartbeats do not move the match index, so a write that needs this follower would wait for
 * the next write.
 */
class ForgivingAppender extends SnapshotAppender {
    ForgivingAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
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
        // The same request again would get the same answer.
        return replyNextIndex == requestFirstIndex && replyNextIndex > RaftLog.LEAST_VALID_LOG_INDEX
                ? replyNextIndex - 1
                : replyNextIndex;
    }
}
