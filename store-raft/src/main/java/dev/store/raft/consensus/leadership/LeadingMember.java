package dev.store.raft.consensus.leadership;

import dev.store.api.v1.StatusResponse;
import dev.store.raft.FollowerStatus;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberTerm;
import dev.store.raft.consensus.leadership.LeaderCalls.Repeat;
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
final class LeadingMember implements MemberCalls {
    private final LeaderCalls calls;
    private final Duration patience;

    /**
     * @param patience how long to wait for a leader
     */
    LeadingMember(LeaderCalls calls, Duration patience) {
        this.calls = calls;
        this.patience = patience;
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command) {
        return calls.call(
                patience,
                command.hasOperation() ? Repeat.RECOGNISED : Repeat.HARMFUL,
                member -> member.propose(command));
    }

    @Override
    public CompletableFuture<Long> readIndex(MemberTerm asker) {
        return harmless(member -> member.readIndex(asker));
    }

    @Override
    public CompletableFuture<MemberTerm> currentTerm() {
        return harmless(MemberCalls::currentTerm);
    }

    @Override
    public CompletableFuture<FollowerStatus> followerStatus() {
        return harmless(MemberCalls::followerStatus);
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        return harmless(member -> member.keepAlive(namespace, leaseIds));
    }

    @Override
    public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
        return harmless(member -> member.timeToLive(namespace, leaseId));
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        return calls.call(patience, Repeat.AWAITED, member -> member.changeMembership(change));
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name) {
        return calls.call(patience, Repeat.AWAITED, member -> member.transferLeadership(asker, name));
    }

    @Override
    public CompletableFuture<StatusResponse> status() {
        return harmless(MemberCalls::status);
    }

    @Override
    public CompletableFuture<StateHashes> stateHashes() {
        return harmless(MemberCalls::stateHashes);
    }

    private <T> CompletableFuture<T> harmless(Function<MemberCalls, CompletableFuture<T>> call) {
        return calls.call(patience, Repeat.HARMLESS, call);
    }
}
