package dev.store.raft.consensus.ratis.replication;

import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.util.AwaitForSignal;

/**
 * A log appender (the leader's replication loop for one follower) whose thread is woken only when it has something to
 * send.
 *
 * <p>Ratis 3.3.1 wakes the appenders of all followers on each reply from any follower, and on each advance of the
 * commit index ({@code LeaderStateImpl.commitIndexChanged}, {@code updateCommit}). That causes about six wakeups for an
 * entry that each appender sends once. The extra wakeups find no work, but a wakeup costs more than most of the work
 * for an entry. Skipping them is safe: a later entry sends its own signal, and a timeout triggers the heartbeats.
 *
 * <p>Ratis' appender also busy-waits while it has no stream to the follower, which is the case after each failure. It
 * sends nothing until a heartbeat is due, but does not sleep ({@code GrpcLogAppender.getWaitTimeMs},
 * {@code LogAppenderBase.newAppendEntriesRequest}). That would keep a core busy for most of the first second after a
 * member goes down.
 */
class WakeOnDemandAppender extends GrpcLogAppender {
    private final AppenderSignal signal;

    WakeOnDemandAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        super(server, state, follower);
        this.signal = new AppenderSignal(follower.getName());
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    @Override
    public long getWaitTimeMs() {
        return hasAppendEntries() ? super.getWaitTimeMs() : getHeartbeatWaitTimeMs();
    }

    @Override
    public void notifyLogAppender() {
        if (shouldSendAppendEntries()) {
            super.notifyLogAppender();
        }
    }
}
