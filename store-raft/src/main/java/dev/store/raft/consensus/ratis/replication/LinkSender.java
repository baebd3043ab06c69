package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.consensus.ratis.transport.Link;
import dev.store.raft.consensus.ratis.transport.LinkDialer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends new entries and commit indexes to one follower over a replication link, on the link's event loop (ADR 0029). A
 * replication link is a connection to the follower's Raft port that carries AppendEntries messages without gRPC.
 *
 * <p>This class handles only the common case. It becomes active when the follower has acknowledged everything that
 * Ratis has sent. On any failure, timeout or backlog it closes the link and sets the next index back to the first
 * unacknowledged entry, and Ratis continues from there over gRPC.
 *
 * <p>Safety does not depend on the switch between the link and gRPC. The requests are ordinary AppendEntries requests
 * of this leader's term, and the follower checks them as it checks those from gRPC. The match index rises only with a
 * successful reply, which the follower sends after its sync. A wrong next index can only make the follower reject a
 * request or skip a duplicate.
 *
 * <p>Ratis calls {@link #wake} and the queries with its own locks held, so they take no lock.
 */
final class LinkSender implements Link.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LinkSender.class);

    private static final int MAX_IN_FLIGHT = 8;

    /** With more unsent entries, Ratis does better: it sends many in one request, and may read them from disk. */
    private static final int MAX_BACKLOG = 32;

    private static final long MIN_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LogAppender appender;
    private final FollowerInfo follower;
    private final RaftLog log;
    private final LinkDialer dialer;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Runnable sendTask = this::send;

    // Written under this object's lock.
    private volatile boolean active;
    private volatile long announcedCommit;

    // Guarded by this.
    private @Nullable Link link;
    private boolean dialed;
    private boolean closed;
    private long retryAt = System.nanoTime();
    private long retryNanos = MIN_RETRY_NANOS;
    private long progressAt;

    /** The leader's id and term, and the recipient. */
    private AppendEntriesRequestProto header = AppendEntriesRequestProto.getDefaultInstance();

    LinkSender(LogAppender appender, LinkDialer dialer) {
        this.appender = appender;
        this.follower = appender.getFollower();
        this.log = appender.getRaftLog();
        this.dialer = dialer;
    }

    boolean isActive() {
        return active;
    }

    boolean hasEntriesInFlight() {
        return active && inFlight() > 0;
    }

    private long inFlight() {
        return follower.getNextIndex() - 1 - follower.getMatchIndex();
    }

    private long backlog() {
        return log.getNextIndex() - follower.getNextIndex();
    }

    /** The highest commit index that the follower can use: it ignores one beyond its synced entries. */
    private long usableCommit() {
        return Math.min(log.getLastCommittedIndex(), follower.getMatchIndex());
    }

    /** Schedules the sending of new entries and of a new commit index. */
    void wake() {
        if (active && (backlog() > 0 || usableCommit() > announcedCommit) && scheduled.compareAndSet(false, true)) {
            dialer.execute(sendTask);
        }
    }

    /**
     * Opens a link, becomes active or falls back to gRPC, whichever is due. Ratis calls this before each of its
     * requests, and it sends a heartbeat at the latest when acknowledgements stop.
     *
     * @param quiet whether no entry and no snapshot is in flight over gRPC
     * @return whether this sender is active
     */
    synchronized boolean supervise(boolean quiet) {
        long now = System.nanoTime();
        long timeoutMs = appender.getServer().properties().minRpcTimeoutMs();
        if (active) {
            if (inFlight() > 0 && now - progressAt > TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
                giveUp("no acknowledgement in time");
            }
            return active;
        }
        boolean upToDate = quiet
                && inFlight() == 0
                && backlog() <= MAX_IN_FLIGHT
                && follower.getLastRpcResponseTime().elapsedTimeMs() < timeoutMs
                && !appender.getLeaderState().isFollowerBootstrapping(follower);
        if (upToDate && link != null) {
            header = appender.getLeaderState().newAppendEntriesRequestProto(follower, List.of(), null, 0).toBuilder()
                    .clearCommitInfos()
                    .build();
            announcedCommit = follower.getCommitIndex();
            active = true;
            LOG.debug("replication to {} continues over a link", follower.getPeer());
            wake();
        } else if (upToDate && !dialed && now - retryAt >= 0) {
            dialed = true;
            dialer.open(follower.getPeer(), this);
        }
        return active;
    }

    private synchronized void send() {
        scheduled.set(false);
        if (active && (backlog() > MAX_BACKLOG || inFlight() < 0)) {
            giveUp("the follower lags");
        }
        try {
            while (active && backlog() > 0 && hasRoom()) {
                sendEntry(follower.getNextIndex());
            }
            long commit = usableCommit();
            if (active && commit > announcedCommit) {
                send(commit, commit + 1, null);
            }
        } catch (RaftLogIOException | RuntimeException e) {
            giveUp(e.toString());
        }
    }

    /** Keeps a stalled follower from filling the network buffers. The next acknowledgement resumes the sending. */
    private boolean hasRoom() {
        long inFlight = inFlight();
        return inFlight == 0 || (inFlight < MAX_IN_FLIGHT && link != null && link.isWritable());
    }

    private void sendEntry(long index) throws RaftLogIOException {
        // The commit index is read first, so that an entry at or below it is the committed one.
        long commit = usableCommit();
        LogEntryProto entry = log.get(index);
        if (entry == null) {
            giveUp("the log has no entry " + index);
            return;
        }
        if (inFlight() == 0) {
            progressAt = System.nanoTime();
        }
        follower.updateNextIndex(index + 1);
        send(commit, index, entry);
    }

    /** Sends a commit index, and the entry at an index unless it is null. */
    private void send(long commit, long index, @Nullable LogEntryProto entry) {
        TermIndex previous = appender.getPrevious(index);
        // Checked after the log was read: once this member has stepped down, another leader may replace its entries.
        if (previous == null || link == null || !appender.isRunning()) {
            giveUp("the log has changed");
            return;
        }
        AppendEntriesRequestProto.Builder request =
                header.toBuilder().setPreviousLog(previous.toProto()).setLeaderCommit(commit);
        if (entry != null) {
            request.addEntries(entry);
        }
        announcedCommit = Math.max(announcedCommit, commit);
        link.send(request.build());
    }

    @Override
    public synchronized void opened(Link opened) {
        if (closed) {
            opened.close();
        } else {
            link = opened;
            // Makes Ratis call supervise.
            appender.triggerHeartbeat();
        }
    }

    /** Does what Ratis does with a successful reply over gRPC. */
    @Override
    public void acknowledged(AppendEntriesReplyProto reply) {
        synchronized (this) {
            if (!active) {
                return;
            }
            if (reply.getResult() != AppendResult.SUCCESS || reply.getTerm() != header.getLeaderTerm()) {
                giveUp("unexpected reply");
                return;
            }
            progressAt = System.nanoTime();
            retryNanos = MIN_RETRY_NANOS;
        }
        follower.updateLastRpcResponseTime();
        follower.updateCommitIndex(reply.getFollowerCommit());
        if (follower.updateMatchIndex(reply.getMatchIndex())) {
            appender.getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
        send();
    }

    @Override
    public synchronized void closed() {
        giveUp("the link has closed");
        dialed = false;
        // A member of an older version refuses every link.
        retryAt = System.nanoTime() + retryNanos;
        retryNanos = Math.min(2 * retryNanos, MAX_RETRY_NANOS);
    }

    /** Closes the link permanently. */
    synchronized void close() {
        closed = true;
        giveUp("the appender has stopped");
    }

    private void giveUp(String reason) {
        Link open = link;
        link = null;
        if (active) {
            LOG.debug("replication to {} continues over gRPC: {}", follower.getId(), reason);
            follower.setNextIndex(Math.min(follower.getNextIndex(), follower.getMatchIndex() + 1));
            active = false;
            appender.triggerHeartbeat();
        }
        if (open != null) {
            open.close();
        }
    }
}
