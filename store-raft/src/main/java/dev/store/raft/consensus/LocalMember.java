package dev.store.raft.consensus;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.FollowerStatus;
import dev.store.raft.MemberCalls;
import dev.store.raft.MemberTerm;
import dev.store.raft.consensus.datadir.DiskSpace;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.health.ProgressMonitor;
import dev.store.raft.consensus.leadership.Leadership;
import dev.store.raft.consensus.membership.Membership;
import dev.store.raft.consensus.membership.VoterStatus;
import dev.store.raft.consensus.proposal.Proposer;
import dev.store.raft.consensus.read.AppliedIndex;
import dev.store.raft.consensus.read.ReadIndex;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.lease.LeaderLeaseKeeper;
import dev.store.raft.lease.LeaseKeeper;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.CommandResult;
import dev.store.raft.v1.HealthReport;
import dev.store.raft.v1.KeepAliveReply;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.RenewLeases;
import dev.store.raft.v1.RenewedLease;
import dev.store.raft.v1.StateHash;
import dev.store.raft.v1.StateHashes;
import dev.store.raft.v1.TimeToLiveReply;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This member's implementation of the RPCs between members. */
final class LocalMember implements MemberCalls {
    private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Proposer proposer;
    private final DiskSpace disk;
    private final ProgressMonitor progress;
    private final ReadIndex readIndex;
    private final Leadership leadership;
    private final KeyspaceHolder holder;
    private final AppliedIndex applied;
    private final LeaseKeeper leases;
    private final UnaryOperator<List<Long>> renewable;
    private final Membership membership;
    private final VoterStatus voters;
    private final Supplier<FollowerStatus> followerStatus;
    private final Supplier<StatusResponse> status;
    private final int maxFeatureLevel;

    LocalMember(Dependencies dependencies) {
        this.proposer = dependencies.proposer();
        this.disk = dependencies.disk();
        this.progress = dependencies.progress();
        this.readIndex = dependencies.readIndex();
        this.leadership = dependencies.leadership();
        this.holder = dependencies.holder();
        this.applied = dependencies.applied();
        this.leases = dependencies.leases();
        this.renewable = dependencies.renewable();
        this.membership = dependencies.membership();
        this.voters = dependencies.voters();
        this.followerStatus = dependencies.followerStatus();
        this.status = dependencies.status();
        this.maxFeatureLevel = dependencies.maxFeatureLevel();
    }

    /**
     * The components that serve the RPCs.
     *
     * @param renewable filters out the leases that must no longer be renewed
     */
    record Dependencies(
            Proposer proposer,
            DiskSpace disk,
            ProgressMonitor progress,
            ReadIndex readIndex,
            Leadership leadership,
            KeyspaceHolder holder,
            AppliedIndex applied,
            LeaseKeeper leases,
            UnaryOperator<List<Long>> renewable,
            Membership membership,
            VoterStatus voters,
            Supplier<FollowerStatus> followerStatus,
            Supplier<StatusResponse> status,
            int maxFeatureLevel) {}

    @Override
    public CompletableFuture<CommandResult> propose(Command command) {
        try {
            disk.requireSpace(command);
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
        return proposer.propose(command);
    }

    @Override
    public CompletableFuture<Long> readIndex(MemberTerm asker) {
        return readIndex.readIndex(asker);
    }

    @Override
    public CompletableFuture<MemberTerm> currentTerm() {
        return CompletableFuture.completedFuture(voters.ownTerm());
    }

    @Override
    public CompletableFuture<FollowerStatus> followerStatus() {
        return CompletableFuture.completedFuture(followerStatus.get());
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        return renew("", namespace, leaseIds, readIndex::confirmLeadership);
    }

    @Override
    public CompletableFuture<KeepAliveReply> keepAlive(MemberTerm asker, String namespace, List<Long> leaseIds) {
        boolean own = asker.member().equals(voters.ownTerm().member());
        return renew(
                RaftIds.name(asker.member()),
                namespace,
                leaseIds,
                own ? readIndex::confirmLeadership : () -> readIndex.readIndex(asker));
    }

    private CompletableFuture<KeepAliveReply> renew(
            String member, String namespace, List<Long> leaseIds, Supplier<CompletableFuture<Long>> confirm) {
        if (!leadership.leading()) {
            return notLeader();
        }
        // The TTL is promised from the moment at which the client sent the keepalive. Both `begin` and the confirmed
        // moment are later, so neither this leader nor the next one starts to count before it.
        LeaseKeeper.Renewal renewal;
        try {
            renewal = leases.begin(member, namespace, renewable.apply(leaseIds));
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
        // A committed entry also confirms leadership, because any later leader had that entry when it was elected.
        CompletableFuture<?> confirmation = renewal.toRenew().isEmpty()
                ? confirm.get()
                : proposer.propose(LeaderLeaseKeeper.JOB
                        .in(namespace)
                        .command()
                        .setRenewLeases(RenewLeases.newBuilder().addAllLeaseIds(renewal.toRenew()))
                        .build());
        CompletableFuture<?> confirmed = confirmation.whenComplete((done, failure) -> {
            if (failure != null) {
                leases.abandon(renewal);
            }
        });
        return confirmed.thenApply(done -> {
            Map<Long, Long> ttls = new HashMap<>();
            Iterator<Long> granted = leases.complete(renewal).iterator();
            renewal.leaseIds().forEach(id -> ttls.put(id, granted.next()));
            KeepAliveReply.Builder reply = KeepAliveReply.newBuilder().setRevision(holder.currentRevision());
            for (long id : leaseIds) {
                reply.addLeases(RenewedLease.newBuilder().setLeaseId(id).setTtlMs(ttls.getOrDefault(id, 0L)));
            }
            return reply.build();
        });
    }

    @Override
    public CompletableFuture<TimeToLiveReply> timeToLive(String namespace, long leaseId) {
        CompletableFuture<Void> current =
                readIndex.confirmLeadership().thenCompose(index -> applied.awaitIndex(index, TIMEOUT));
        return current.thenApply(done -> holder.with(keyspace -> {
            TimeToLiveReply.Builder reply = TimeToLiveReply.newBuilder().setRevision(keyspace.revision());
            Optional<LeaseState> lease = keyspace.lease(leaseId).filter(found -> sameNamespace(found, namespace));
            long remaining = lease.isPresent() ? leases.remainingMs(leaseId) : -1;
            if (lease.isPresent() && remaining >= 0) {
                reply.setFound(true)
                        .setGrantedTtlMs(lease.get().ttlMs())
                        .setGrantedAtMs(lease.get().grantedAtMs())
                        .setRemainingMs(remaining);
            } else if (lease.isPresent() && !leadership.leading()) {
                throw new StoreException(ErrorCode.NO_LEADER, "no leader: leadership was lost");
            }
            return reply.build();
        }));
    }

    @Override
    public CompletableFuture<Void> changeMembership(MembershipChange change) {
        if (!leadership.leading() && !change.hasMove()) {
            return notLeader();
        }
        return switch (change.getChangeCase()) {
            case ADD_LEARNER ->
                logged(
                        membership.change(change),
                        change.getAsker(),
                        "added " + change.getAddLearner().getName());
            case PROMOTE -> logged(membership.change(change), change.getAsker(), "promoted " + change.getPromote());
            case REMOVE -> logged(membership.change(change), change.getAsker(), "removed " + change.getRemove());
            case MOVE, CHANGE_NOT_SET -> membership.change(change);
        };
    }

    @Override
    public CompletableFuture<String> transferLeadership(Asker asker, String name) {
        if (!leadership.leading()) {
            return notLeader();
        }
        CompletableFuture<String> transfer = membership.transfer(name);
        CompletableFuture<String> reported = progress.reportedLeader()
                .thenCompose(leader ->
                        name.isEmpty() || name.equals(leader) ? CompletableFuture.completedFuture(leader) : transfer);
        return logged(transfer.applyToEither(reported, leader -> leader), asker, "transferred leadership");
    }

    /**
     * Logs the caller of a membership change or leadership transfer, because these do not appear in the keyspace
     * history.
     */
    private static <T> CompletableFuture<T> logged(CompletableFuture<T> change, Asker by, String what) {
        return change.thenApply(done -> {
            LOG.info(
                    "{}: for={} from={} interface={}",
                    what,
                    by.getPrincipal().isEmpty() ? "anonymous" : by.getPrincipal(),
                    by.getAddress(),
                    by.getVia());
            return done;
        });
    }

    @Override
    public CompletableFuture<StatusResponse> status() {
        try {
            return CompletableFuture.completedFuture(status.get());
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<StateHashes> stateHashes() {
        StateHashes.Builder hashes =
                StateHashes.newBuilder().setLevel(maxFeatureLevel).setDiskShort(disk.isNearlyFull());
        try {
            for (Keyspace.IndexHash known : holder.with(Keyspace::recentHashes)) {
                hashes.addHashes(StateHash.newBuilder().setIndex(known.index()).setHash(known.hash()));
            }
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
        return CompletableFuture.completedFuture(hashes.build());
    }

    @Override
    public CompletableFuture<HealthReport> exchangeHealth(HealthReport caller) {
        return CompletableFuture.completedFuture(progress.exchange(caller));
    }

    private static boolean sameNamespace(LeaseState lease, String namespace) {
        return named(lease.namespace()).equals(named(namespace));
    }

    private static String named(String namespace) {
        return namespace.isEmpty() ? "default" : namespace;
    }

    private static <T> CompletableFuture<T> notLeader() {
        return CompletableFuture.failedFuture(new StoreException(
                ErrorCode.NO_LEADER, "no leader: this member is not the leader; nothing was proposed"));
    }
}
