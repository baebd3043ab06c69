package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.consensus.ratis.transport.LinkDialer;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * The log appender (the leader's replication loop) that Store installs in Ratis for each follower. While the follower
 * is up to date, a {@link LinkSender} sends the entries over a direct connection without gRPC, and Ratis' replication
 * loop sends only heartbeats. At all other times Ratis sends the entries over gRPC.
 */
final class LinkAppender extends ResendingAppender {
    private final LinkSender sender;

    LinkAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower, LinkDialer dialer) {
        super(server, state, follower);
        this.sender = new LinkSender(this, dialer);
    }

    /** Whether an appender sends its entries over a link at the moment. */
    static boolean isLinked(LogAppender appender) {
        return appender instanceof LinkAppender own && own.sender.isActive();
    }

    @Override
    public void run() throws IOException {
        try {
            super.run();
        } finally {
            sender.close();
        }
    }

    @Override
    public void notifyLogAppender() {
        sender.wake();
        super.notifyLogAppender();
    }

    @Override
    public boolean hasAppendEntries() {
        return !sender.isActive() && super.hasAppendEntries();
    }

    /** A heartbeat may overtake entries in flight, so Ratis then leaves out the previous entry. */
    @Override
    public boolean hasPendingDataRequests() {
        return sender.hasEntriesInFlight() || super.hasPendingDataRequests();
    }

    /**
     * Called on the appender's thread, the only one that sends entries over gRPC, so it is safe to switch to the link
     * here.
     */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        boolean quiet = !super.hasPendingDataRequests() && !isSendingSnapshot();
        if (!sender.supervise(quiet)) {
            return super.newAppendEntriesRequest(callId, heartbeat);
        }
        return heartbeat || getHeartbeatWaitTimeMs() <= 0 ? super.newAppendEntriesRequest(callId, true) : null;
    }
}
