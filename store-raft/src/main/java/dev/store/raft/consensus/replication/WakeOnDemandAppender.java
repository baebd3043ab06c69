package dev.store.raft.consensus.replication;

import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.util.AwaitForSignal;

/**
 * An appender that is woken exactly when it has something to send.
 *
 * <p>Ratis 3.3.0 wakes the appenders of all followers on each reply from any of them, and on each advance of the commit
 * index ({@code LeaderStateImpl.commitIndexChanged}, {@code updateCommit}). That is half a dozen wakeups for an entry
 * that each appender sends once. They find nothing and sleep again, but a wakeup costs more than most of the work for
 * an entry. Skipping them is safe: a later entry has its own signal, and heartbeats fall due by the timeout.
 *
 * <p>Ratis' appender also does not sleep while it has no stream to the follower, as after each failure, although it
 * sends nothing until a heartbeat is due ({@code GrpcLogAppender.getWaitTimeMs},
 * {@code LogAppenderBase.newAppendEntriesRequest}). It kept a core busy for most of the first second after a member
 * went down.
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
