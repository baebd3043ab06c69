package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.consensus.ratis.RatisInternals;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;

/**
 * Prevents a deadlock of Ratis 3.3.1 in a learner that becomes a voter. Ratis holds the server's lock while it waits for the
 * learner's election timer thread to exit ({@code ServerState.updateConfiguration}), and that thread takes the same lock each
 * time it wakes. The member would stop replicating, voting and taking snapshots, and still report itself as ready.
 *
 * <p>The wait is not needed: a timer that was told to stop starts no election ({@code FollowerState.roleChangeChecking}).
 */
final class PromotionDeadlock {
    private PromotionDeadlock() {}

    /** Marks a learner's timer as exited before Ratis handles a request that may promote the learner. */
    static void prevent(RaftServer.Division division, AppendEntriesRequestProto request) {
        if (division.getInfo().isListener()
                && request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry)) {
            Optional<?> timer =
                    (Optional<?>) RatisInternals.call(RatisInternals.call(division, "getRole"), "getFollowerState");
            timer.ifPresent(thread ->
                    ((CompletableFuture<?>) RatisInternals.read(thread, thread.getClass(), "stopped")).complete(null));
        }
    }
}
