package dev.store.raft.consensus.ratis.transport;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a follower's acknowledgement of log entries until they are synced to its disk. The leader commits an entry
 * once a majority has acknowledged it, so an early acknowledgement can lose a committed write. Ratis 3.3.1 acknowledges
 * early in three cases:
 *
 * <ol>
 *   <li>It skips entries that are in its cache, synced or not ({@code SegmentedRaftLog.appendImpl}). An entry that the
 *       leader sends again on a new stream is therefore acknowledged at once.
 *   <li>After a truncation it treats a write as synced if its index is below that of the last sync before the
 *       truncation ({@code SegmentedRaftLogWorker.WriteLogTasks}).
 *   <li>It appends after it has released the server's lock, and does not check the term again
 *       ({@code RaftServerImpl.appendEntriesAsync}). The member may have voted in between, for a candidate that lacks
 *       the entry.
 * </ol>
 *
 * <p>An acknowledgement is sent when the log's flush index has reached its entries, and only if the term is unchanged.
 * The flush index alone is not enough: while a truncation waits in the log writer's queue, it still describes the
 * entries that are being replaced. The writer works in order, so the acknowledgement also waits until Ratis has
 * completed the last request that had changed the log at that point, or a later one.
 *
 * <p>Requests with entries are handed to Ratis one at a time, from all streams. Otherwise a delayed request of an old
 * leader could truncate entries that the member has already acknowledged to the new one. Heartbeats are never held
 * back.
 */
public final class DurableAppends {
    private final Follower follower;
    /** Runs a task on the calling thread if no other is running, and never blocks: callers are event loops. */
    private final Executor sequential = MoreExecutors.newSequentialExecutor(MoreExecutors.directExecutor());

    /** The number of requests that have changed the log. Used by {@link #sequential} only. */
    private long writesStarted;
    /** The highest number of such a request that Ratis has completed. Guarded by this. */
    private long writesCompleted;
    /** Guarded by this. */
    private final List<Acknowledgement> waiting = new ArrayList<>();

    /** The member's Ratis server, as far as it is needed here. */
    public interface Follower {
        /** Hands a request to Ratis, which has added the entries to its cache when this returns. */
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;

        /** The last entry in the log, synced or not; null if there is none. */
        @Nullable
        TermIndex lastEntry();

        /** Whether the log has this entry, synced or not. */
        boolean contains(TermIndex entry);

        /** The index up to which the log is synced. */
        long flushIndex();

        /** The current term. */
        long term();
    }

    /** A successful reply that must not be sent before write number {@code afterWrite} has completed. */
    private record Acknowledgement(
            AppendEntriesReplyProto reply, long afterWrite, CompletableFuture<AppendEntriesReplyProto> result) {}

    public DurableAppends(Follower follower) {
        this.follower = follower;
    }

    /** Handles a leader's AppendEntries request. */
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            // Entries that this member wrote as leader become synced without any request completing here.
            releaseSynced();
            return follower.append(request).thenApply(this::withSyncedCommit);
        }
        CompletableFuture<AppendEntriesReplyProto> result = new CompletableFuture<>();
        sequential.execute(() -> start(request, result));
        return result;
    }

    /** Ratis can report a commit index that is not synced here. After a crash, {@code LostEntriesCheck} would take that for a loss. */
    private AppendEntriesReplyProto withSyncedCommit(AppendEntriesReplyProto reply) {
        long synced = follower.flushIndex();
        return reply.getFollowerCommit() <= synced
                ? reply
                : reply.toBuilder().setFollowerCommit(synced).build();
    }

    /** Runs tasks while no request is between Ratis' check of its term and the append of its entries. */
    public Executor betweenAppends() {
        return sequential;
    }

    private void start(AppendEntriesRequestProto request, CompletableFuture<AppendEntriesReplyProto> result) {
        try {
            TermIndex before = follower.lastEntry();
            CompletableFuture<AppendEntriesReplyProto> appended =
                    isOldDuplicate(request, before) ? confirm(request) : follower.append(request);
            boolean wrote = !Objects.equals(before, follower.lastEntry());
            long write = wrote ? ++writesStarted : writesStarted;
            var _ = appended.whenComplete((reply, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else {
                    completed(new Acknowledgement(inTermOf(request, reply), write, result), wrote);
                }
            });
        } catch (IOException | RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /** Whether the log already has all entries of a request, and later ones too. */
    private boolean isOldDuplicate(AppendEntriesRequestProto request, @Nullable TermIndex lastInLog) {
        TermIndex last = lastEntryOf(request);
        return lastInLog != null && last.getIndex() < lastInLog.getIndex() && follower.contains(last);
    }

    /**
     * Acknowledges entries without handing them to Ratis, which checks the leader and the log as for a heartbeat. Given
     * the entries, Ratis 3.3.1 would keep the rest of its log but discard the membership changes in it
     * ({@code ServerState.updateConfiguration}), and this member would use an outdated configuration until its next
     * start.
     */
    private CompletableFuture<AppendEntriesReplyProto> confirm(AppendEntriesRequestProto request) throws IOException {
        TermIndex last = lastEntryOf(request);
        AppendEntriesRequestProto heartbeat = request.toBuilder()
                .clearEntries()
                .setPreviousLog(last.toProto())
                .build();
        return follower.append(heartbeat).thenApply(reply -> {
            AppendEntriesReplyProto.Builder toEntries = reply.toBuilder().setIsHearbeat(false);
            if (reply.getResult() == AppendResult.SUCCESS) {
                toEntries.setMatchIndex(last.getIndex()).setNextIndex(last.getIndex() + 1);
            }
            return toEntries.build();
        });
    }

    private static TermIndex lastEntryOf(AppendEntriesRequestProto request) {
        return TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
    }

    /** Ratis accepts a new leader's first request in that leader's term, but puts the previous term into the reply. */
    private static AppendEntriesReplyProto inTermOf(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        return reply.getResult() == AppendResult.SUCCESS && reply.getTerm() < request.getLeaderTerm()
                ? reply.toBuilder().setTerm(request.getLeaderTerm()).build()
                : reply;
    }

    private void completed(Acknowledgement acknowledgement, boolean wrote) {
        boolean success = acknowledgement.reply.getResult() == AppendResult.SUCCESS;
        synchronized (this) {
            if (wrote) {
                writesCompleted = Math.max(writesCompleted, acknowledgement.afterWrite);
            }
            if (success) {
                waiting.add(acknowledgement);
            }
        }
        if (!success) {
            acknowledgement.result.complete(acknowledgement.reply);
        }
        releaseSynced();
    }

    private void releaseSynced() {
        for (Acknowledgement next = takeReleasable(); next != null; next = takeReleasable()) {
            // Read after the flush index: if the term is still the same, no other leader has replaced the entries.
            long term = follower.term();
            next.result.complete(term == next.reply.getTerm() ? next.reply : notLeader(next.reply, term));
        }
    }

    private synchronized @Nullable Acknowledgement takeReleasable() {
        for (int i = 0; i < waiting.size(); i++) {
            Acknowledgement next = waiting.get(i);
            boolean synced = next.afterWrite <= writesCompleted && next.reply.getMatchIndex() <= follower.flushIndex();
            if (synced || next.reply.getTerm() != follower.term()) {
                return waiting.remove(i);
            }
        }
        return null;
    }

    private static AppendEntriesReplyProto notLeader(AppendEntriesReplyProto reply, long term) {
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .setResult(AppendResult.NOT_LEADER)
                .setTerm(term)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .build();
    }
}
