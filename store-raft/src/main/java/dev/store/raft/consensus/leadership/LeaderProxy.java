package dev.store.raft.consensus.leadership;

import dev.store.api.v1.StatusResponse;
import dev.store.raft.FollowerStatus;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberTerm;
import dev.store.raft.consensus.leadership.LeaderCalls.RetrySafety;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.StateHashes;
import dev.store.raft.v1.TimeToLiveReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A {@link MemberCalls} that sends each call to the current leader. It declares which calls are safe to retry after a
 * leader change.
 */
final class LeaderProxy implements MemberCalls {
    private final LeaderCalls calls;
    private final Duration timeout;

    /**
     * @param timeout how long to wait for a leader
     */
    LeaderProxy(LeaderCalls calls, Duration timeout) {
        this.calls = calls;
        this.timeout = timeout;
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command) {
        return calls.call(
                timeout,
                command.hasOperation() ? RetrySafety.DEDUPLICATED : RetrySafety.UNSAFE,
                member -> member.propose(command));
    }

    @Override
    public CompletableFuture<Long> readIndex(MemberTerm asker) {
        return idempotent(member -> member.readIndex(asker));
    }

    @Override
    public CompletableFuture<MemberTerm> currentTerm() {
        return idempotent(MemberCalls::currentTerm);
    }

    @Override
    public CompletableFuture<FollowerStatus> followerStatus() {
        return idempotent(MemberCalls::followerStatus);
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        return idempotent(member -> member.keepAlive(namespace, leaseIds));
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(MemberTerm asker, String namespace, List<Long> leaseIds) {
        return idempotent(member -> member.keepAlive(asker, namespace, leaseIds));
    }

    @Override
    public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
        return idempotent(member -> member.timeToLive(namespace, leaseId));
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        return calls.call(timeout, RetrySafety.AWAITED, member -> member.changeMembership(change));
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name) {
        return calls.call(timeout, RetrySafety.AWAITED, member -> member.transferLeadership(asker, name));
    }

    @Override
    public CompletableFuture<StatusResponse> status() {
        return idempotent(MemberCalls::status);
    }

    @Override
    public CompletableFuture<StateHashes> stateHashes() {
        return idempotent(MemberCalls::stateHashes);
    }

    private <T> CompletableFuture<T> idempotent(Function<MemberCalls, CompletableFuture<T>> call) {
        return calls.call(timeout, RetrySafety.IDEMPOTENT, call);
    }
}
