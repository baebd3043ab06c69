package dev.store.raft;

import dev.store.api.v1.StatusResponse;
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
 * The RPCs between members. A replica implements them locally, and the server implements them over gRPC for remote
 * members. A follower therefore forwards a request by making the same call on another object.
 *
 * <p>All futures fail with {@link dev.store.api.error.StoreException}. A leader-only call fails with {@code NO_LEADER}
 * on a member that is not the leader, so a request is never forwarded twice.
 */
public interface MemberCalls {
    /** Leader only: proposes a command and completes with its result once this leader has applied it. */
    CompletableFuture<CommandResult> propose(Command command);

    /**
     * Leader only: completes with a read index, after a quorum has confirmed that this member was the leader when the
     * requester sampled its term. A reader that has applied this index sees every write that was acknowledged before
     * then.
     *
     * @param asker the requesting member and its term, sampled after its reads arrived
     */
    CompletableFuture<Long> readIndex(MemberTerm asker);

    /** Any member: returns its current term, sampled after the call arrived. */
    CompletableFuture<MemberTerm> currentTerm();

    /** Any member: returns its follower status, sampled after the call arrived. */
    CompletableFuture<FollowerStatus> followerStatus();

    /** Leader only: renews leases of a namespace. */
    CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds);

    /**
     * Leader only: renews leases, and counts the requester's term towards the confirmation of leadership, as {@link #readIndex} does.
     *
     * @param asker the requesting member and its term, sampled after the keepalives arrived
     */
    default CompletableFuture<KeepAliveReply> keepAlive(MemberTerm asker, String namespace, List<Long> leaseIds) {
        return keepAlive(namespace, leaseIds);
    }

    /** Leader only: returns the remaining TTL of a lease. */
    CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId);

    /** Leader only: changes the membership, and completes when the new configuration is in effect. */
    CompletableFuture<Void> changeMembership(MembershipChange change);

    /**
     * Leader only: transfers leadership to the named voter, or to the best one if the name is empty. Completes with the
     * new leader's name.
     */
    CompletableFuture<String> transferLeadership(Asker asker, String name);

    /** Transfers leadership on behalf of an unidentified caller. */
    default CompletableFuture<String> transferLeadership(String name) {
        return transferLeadership(Asker.getDefaultInstance(), name);
    }

    /** Any member: returns its status and statistics. */
    CompletableFuture<StatusResponse> status();

    /** Any member: returns the rolling state hashes at recently applied indexes. */
    CompletableFuture<StateHashes> stateHashes();

    /** Any member: records the caller's health report, and returns its own. */
    CompletableFuture<HealthReport> exchangeHealth(HealthReport caller);
}
