package dev.store.raft.consensus.leadership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberClients;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Routes calls to the current leader, which is this member or a remote one. */
public final class LeaderRouter {
    private final Supplier<RaftServer.Division> division;
    private final Leadership leadership;
    private final MemberCalls local;
    private final MemberClients members;
    private final LeaderCalls calls;

    public LeaderRouter(
            Supplier<RaftServer.Division> division,
            Leadership leadership,
            MemberCalls local,
            MemberClients members,
            ScheduledExecutorService timer) {
        this.division = division;
        this.leadership = leadership;
        this.local = local;
        this.members = members;
        this.calls = new LeaderCalls(this::target, timer);
    }

    /**
     * Makes a call on the leader, and retries it on the next leader if that is safe.
     *
     * @param timeout how long to wait for a leader; if it covers an election, callers hardly notice a leader change
     */
    public <T> CompletableFuture<T> call(
            Duration timeout, RetrySafety safety, Function<MemberCalls, CompletableFuture<T>> call) {
        return calls.call(timeout, safety, call);
    }

    /** Makes a call on the leader without retries. Never throws. */
    public <T> CompletableFuture<T> callOnce(Function<MemberCalls, CompletableFuture<T>> call) {
        LeaderCalls.Target target = target();
        if (target == null) {
            return CompletableFuture.failedFuture(new StoreException(ErrorCode.NO_LEADER, "no leader is known"));
        }
        try {
            return call.apply(target.calls());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(GrpcErrors.fromGrpc(e));
        }
    }

    /** The name of the known leader. */
    @Nullable
    String name() {
        RaftPeerId id = division.get().getInfo().getLeaderId();
        return id == null ? null : id.toString();
    }

    private LeaderCalls.@Nullable Target target() {
        RaftServer.Division raft = division.get();
        if (leadership.leading()) {
            return new LeaderCalls.Target(raft.getId().toString(), local, true);
        }
        RaftPeerId id = raft.getInfo().getLeaderId();
        if (id == null || id.equals(raft.getId())) {
            return null;
        }
        RaftPeer peer = raft.getRaftConf().getPeer(id);
        return peer == null || peer.getClientAddress() == null
                ? null
                : new LeaderCalls.Target(id.toString(), members.at(peer.getClientAddress()), false);
    }
}
