package dev.store.raft.consensus;

import dev.store.api.v1.StatusResponse;
import dev.store.raft.FollowerStatus;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberTerm;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.HealthReport;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.StateHashes;
import dev.store.raft.v1.TimeToLiveReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the RPCs that other members make on this member. A follower that forwards a write responds to its client only
 * after it has applied the write ({@code ReadYourWrites}). So this class sends the new commit index at once, instead of
 * with the next entry or heartbeat.
 */
final class RemoteCallHandler implements MemberCalls {
    private final MemberCalls local;
    private final Runnable commitWanted;

    RemoteCallHandler(MemberCalls local, Runnable commitWanted) {
        this.local = local;
        this.commitWanted = commitWanted;
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command command) {
        return local.propose(command).whenComplete((result, failure) -> {
            if (failure == null) {
                commitWanted.run();
            }
        });
    }

    @Override
    public CompletableFuture<Long> readIndex(MemberTerm asker) {
        return local.readIndex(asker);
    }

    @Override
    public CompletableFuture<MemberTerm> currentTerm() {
        return local.currentTerm();
    }

    @Override
    public CompletableFuture<FollowerStatus> followerStatus() {
        return local.followerStatus();
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        return local.keepAlive(namespace, leaseIds);
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(MemberTerm asker, String namespace, List<Long> leaseIds) {
        return local.keepAlive(asker, namespace, leaseIds);
    }

    @Override
    public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
        return local.timeToLive(namespace, leaseId);
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        return local.changeMembership(change);
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name) {
        return local.transferLeadership(asker, name);
    }

    @Override
    public CompletableFuture<StatusResponse> status() {
        return local.status();
    }

    @Override
    public CompletableFuture<StateHashes> stateHashes() {
        return local.stateHashes();
    }

    @Override
    public CompletableFuture<HealthReport> exchangeHealth(HealthReport caller) {
        return local.exchangeHealth(caller);
    }
}
