package dev.store.raft.consensus.membership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.FoundingId;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.founding.OwnFounding;
import dev.store.raft.consensus.ratis.replication.Appenders;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.consensus.ratis.transport.Endpoints;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.MoveChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out membership changes and leadership transfers on the leader. */
public final class Membership {
    /** A learner can be promoted when it lags by at most this many entries. */
    public static final long READY_GAP_ENTRIES = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private final RaftPort raft;
    private final Appenders appenders;
    private final VoterProbe probe;
    private final JoinerProbe joiners;
    private final Reconfiguration reconfiguration;
    private final AtomicBoolean updatingAddresses = new AtomicBoolean();
    private final long unresponsiveAfterMs;
    private final long transferTimeoutMs;

    public Membership(
            RaftPort raft, Appenders appenders, VoterProbe probe, ReplicaOptions.Timings timings, Runnable appendNoOp) {
        this.raft = raft;
        this.appenders = appenders;
        this.probe = probe;
        this.joiners = probe.joiners();
        this.reconfiguration = new Reconfiguration(raft, appenders, probe, timings, appendNoOp);
        this.unresponsiveAfterMs = 2 * timings.electionMax().toMillis();
        this.transferTimeoutMs = Math.max(2_000, 3 * timings.electionMax().toMillis());
    }

    /** Makes a change, and completes when the new configuration is in effect. */
    public CompletableFuture<Void> change(MembershipChange change) {
        try {
            return switch (change.getChangeCase()) {
                case ADD_LEARNER -> addLearner(change.getAddLearner());
                case PROMOTE -> promote(change.getPromote());
                case REMOVE -> remove(change.getRemove());
                case MOVE -> moved(change.getMove());
                case CHANGE_NOT_SET ->
                    throw new StoreException(
                            ErrorCode.INVALID_ARGUMENT, "membership change: none (expected: add, promote or remove)");
            };
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<Void> addLearner(AddLearnerChange add) {
        PeerAddress address;
        try {
            address = new PeerAddress(add.getName(), add.getRaftEndpoint(), add.getClientEndpoint());
        } catch (IllegalArgumentException e) {
            throw new StoreException(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()), Map.of(), e);
        }
        requireNew(address, configuration());
        return joiners.id(address).thenCompose(id -> {
            ClusterConfiguration now = configuration();
            requireNew(address, now);
            return reconfiguration.set(
                    now,
                    now.with(RaftPort.as(
                            RaftPeerRole.LISTENER, OwnFounding.with(foundingId(now), RaftPort.peer(id, address)))),
                    "the node could not be reached or did not catch up; was it started to join, and is"
                            + " it running at "
                            + address.raftEndpoint() + "?");
        });
    }

    private static void requireNew(PeerAddress address, ClusterConfiguration now) {
        for (RaftPeer member : now.all()) {
            String name = RaftIds.name(member.getId());
            if (name.equals(address.name())) {
                throw new StoreException(
                        ErrorCode.MEMBER_EXISTS,
                        "member \"" + address.name() + "\" exists at "
                                + Endpoints.of(member).client()
                                + " (expected: a new name; or, if this is to replace it, store member remove "
                                + address.name() + " first)");
            }
            if (member.getAddress().equals(address.raftEndpoint())) {
                throw new StoreException(
                        ErrorCode.MEMBER_EXISTS,
                        "raft endpoint " + address.raftEndpoint() + " belongs to member \"" + name + "\"");
            }
        }
    }

    private CompletableFuture<Void> promote(String name) {
        ClusterConfiguration now = configuration();
        RaftPeer learner = named(now.learners(), name)
                .orElseThrow(() -> new StoreException(
                        ErrorCode.MEMBER_NOT_FOUND,
                        named(now.voters(), name).isPresent()
                                ? "member \"" + name + "\" is already a voter (expected: a learner)"
                                : "member \"" + name + "\" not found (expected: one of the learners "
                                        + names(now.learners()) + ")"));
        requireReady(learner);
        ClusterConfiguration next = now.without(learner).with(RaftPort.as(RaftPeerRole.FOLLOWER, learner));
        return probe.responsive(next.voters()).thenCompose(probed -> {
            if (!probed.contains(learner.getId().toString())) {
                throw new StoreException(
                        ErrorCode.LEARNER_NOT_READY,
                        "learner \"" + name + "\" does not respond (expected: a response within "
                                + VoterProbe.TIMEOUT.toMillis() + " ms)");
            }
            requireMajority("with \"" + name + "\"", next.voters(), probed);
            return reconfiguration.set(now, next, "learner \"" + name + "\" did not catch up");
        });
    }

    private void requireReady(RaftPeer learner) {
        FollowerInfo state = follower(learner.getId());
        long committed = raft.division().getRaftLog().getLastCommittedIndex();
        if (state == null || unresponsive(state) || state.getMatchIndex() + READY_GAP_ENTRIES < committed) {
            String behind = state == null || unresponsive(state)
                    ? "does not respond"
                    : "has " + state.getMatchIndex() + " of " + committed + " log entries";
            throw new StoreException(
                    ErrorCode.LEARNER_NOT_READY,
                    "learner \"" + RaftIds.name(learner.getId()) + "\" " + behind + " (expected: at most "
                            + READY_GAP_ENTRIES + " behind)");
        }
    }

    private CompletableFuture<Void> remove(String name) {
        ClusterConfiguration now = configuration();
        if (named(now.all(), name).isEmpty()
                && reconfiguration.cancelIf(
                        adding -> RaftIds.name(adding.joiner().getId()).equals(name), "its removal")) {
            return CompletableFuture.completedFuture(null);
        }
        RaftPeer gone = named(now.all(), name).orElseThrow(() -> notFound(name, now.all()));
        ClusterConfiguration next = now.without(gone);
        if (now.learners().contains(gone)) {
            return reconfiguration.set(now, next, "the change was not accepted");
        }
        return probe.responsive(next.voters()).thenCompose(probed -> {
            requireMajority("without \"" + name + "\"", next.voters(), probed);
            if (gone.getId().equals(raft.self())) {
                // The next leader removes this member when the caller retries.
                return transfer("")
                        .thenCompose(leader -> CompletableFuture.failedFuture(new StoreException(
                                ErrorCode.NO_LEADER,
                                "leadership was transferred to \"" + leader + "\"; nothing was changed yet")));
            }
            return reconfiguration.set(now, next, "the change was not accepted");
        });
    }

    Reconfiguration reconfiguration() {
        return reconfiguration;
    }

    private void finish(CompletableFuture<Void> change) {
        var _ = change.whenComplete((done, failure) -> {
            updatingAddresses.set(false);
            if (failure != null) {
                LOG.info(
                        "cannot update the members' addresses in the configuration, will retry: {}",
                        ReplicaException.describe(failure));
            }
        });
    }

    /**
     * Handles a member's announcement of its address, at or before its start. It is refused while the member still runs
     * at its old address, because one of the two nodes is then a copy.
     */
    private CompletableFuture<Void> moved(MoveChange move) {
        Endpoints to = new Endpoints(move.getRaftEndpoint(), move.getClientEndpoint());
        Optional<RaftPeer> known = raft.members().stream()
                .filter(member -> member.getId().toString().equals(move.getId()))
                .findFirst();
        if (known.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        RaftPeer member = known.get();
        Endpoints now = raft.endpoints().of(member);
        if (member.getId().equals(raft.self())) {
            throw DuplicateMemberCheck.found(move.getId(), now.client());
        }
        CompletableFuture<Void> alone = now.client().equals(to.client())
                ? CompletableFuture.completedFuture(null)
                : new DuplicateMemberCheck(raft.endpoints()).requireNotRunning(move.getId(), now.client());
        return alone.thenRun(() -> raft.endpoints().announced(member, to));
    }

    /**
     * Writes the addresses that members have announced into the configuration, if they differ, and the founding id if a
     * member lacks it, as after an upgrade. Called periodically on the leader.
     *
     * <p>Ratis 3.3.1 treats a configuration with the same ids and priorities as unchanged
     * (RaftConfigurationImpl.hasNoChange). So all priorities are changed together, which favors no member, and are then
     * changed back.
     */
    void updateAddresses() {
        ClusterConfiguration now = configuration();
        FoundingId founding = foundingId(now);
        boolean right = now.all().stream()
                .allMatch(peer -> peer.getPriority() == 0
                        && OwnFounding.idOf(List.of(peer)).equals(founding)
                        && raft.endpoints().announcedOf(peer).equals(Endpoints.of(peer)));
        if (right || !updatingAddresses.compareAndSet(false, true)) {
            return;
        }
        int priority = now.all().stream().allMatch(peer -> peer.getPriority() == 0) ? 1 : 0;
        UnaryOperator<RaftPeer> there = peer ->
                OwnFounding.with(founding, raft.endpoints().announcedOf(peer).of(peer, priority));
        ClusterConfiguration next = new ClusterConfiguration(
                now.voters().stream().map(there).toList(),
                now.learners().stream().map(there).toList());
        LOG.info("updating the members' addresses and founding id in the configuration: {}", next.all());
        finish(reconfiguration.set(now, next, "the change was not accepted"));
    }

    private FoundingId foundingId(ClusterConfiguration now) {
        return raft.admission().founding().idAfter(now.all());
    }

    /**
     * Requires that a majority of the voters after a change respond now, both to an RPC and to Raft messages. Otherwise
     * nothing could be committed any more, not even the next membership change.
     */
    private void requireMajority(String change, List<RaftPeer> voters, Set<String> probed) {
        List<String> responsive = new ArrayList<>();
        List<String> unresponsive = new ArrayList<>();
        for (RaftPeer peer : voters) {
            RaftPeerId id = peer.getId();
            boolean replicates = id.equals(raft.self()) || isResponsive(id);
            (replicates && probed.contains(id.toString()) ? responsive : unresponsive).add(RaftIds.name(id));
        }
        if (2 * responsive.size() <= voters.size()) {
            throw new StoreException(
                    ErrorCode.UNSAFE_MEMBERSHIP,
                    change + " the voters would be " + responsive + ", which respond, and " + unresponsive
                            + ", which do not (expected: a majority that responds)");
        }
    }

    /**
     * Transfers leadership to a voter, or to the most up-to-date one if the name is empty. Completes with the new
     * leader's name.
     */
    public CompletableFuture<String> transfer(String name) {
        try {
            RaftPeerId target = name.isEmpty() ? best() : named(name);
            if (target.equals(raft.self())) {
                return CompletableFuture.completedFuture(RaftIds.name(target));
            }
            if (!isResponsive(target)) {
                throw new StoreException(
                        ErrorCode.NOT_READY,
                        "leadership was not transferred: \"" + RaftIds.name(target)
                                + "\" does not respond to the leader; choose another voter");
            }
            reconfiguration.preempt(any -> true, "a leadership transfer");
            if (!raft.division().getRaftConf().getPreviousPeers().isEmpty()) {
                throw reconfiguration.busy();
            }
            recoverMatchIndex(target);
            LOG.info("transferring leadership to {}", RaftIds.name(target));
            LeadershipTransfer transfer = new LeadershipTransfer(raft.self(), target, name.isEmpty(), term());
            return raft.transferLeadership(target, transferTimeoutMs).handle((reply, failure) -> {
                if (failure == null && reply.isSuccess()) {
                    return RaftIds.name(target);
                }
                LOG.info(
                        "leadership transfer to {} failed: {}",
                        RaftIds.name(target),
                        ReplicaException.describe(failure != null ? failure : reply.getException()));
                String reason =
                        "it did not catch up and win an election; check it with `store member list` and try again";
                return transfer.failed(raft.division().getInfo().getLeaderId(), term(), reason);
            });
        } catch (StoreException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(new StoreException(
                    ErrorCode.NO_LEADER, "no leader: this member is starting or stopping", Map.of(), e));
        }
    }

    /**
     * Makes up for an acknowledgement that was lost with a connection. Ratis waits until the target has acknowledged the
     * last entry, but heartbeats report only the commit index, and no entry follows during a transfer.
     */
    private void recoverMatchIndex(RaftPeerId target) {
        FollowerInfo state = follower(target);
        if (state != null) {
            state.updateMatchIndex(Math.min(state.getCommitIndex(), state.getNextIndex() - 1));
        }
    }

    private long term() {
        return raft.division().getInfo().getCurrentTerm();
    }

    /** Whether any other member could be the leader. */
    public boolean hasOtherVoters() {
        return configuration().voters().stream().anyMatch(peer -> !peer.getId().equals(raft.self()));
    }

    private RaftPeerId best() {
        return configuration().voters().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(raft.self()) && isResponsive(id))
                .max(Comparator.<RaftPeerId>comparingLong(id -> Optional.ofNullable(follower(id))
                                .map(FollowerInfo::getMatchIndex)
                                .orElse(-1L))
                        // Among equally up-to-date voters, prefer the one that responded last: another may have just
                        // died.
                        .thenComparingLong(id -> -Optional.ofNullable(follower(id))
                                .map(state -> state.getLastRpcResponseTime().elapsedTimeMs())
                                .orElse(Long.MAX_VALUE)))
                .orElseThrow(() -> new StoreException(
                        ErrorCode.NOT_READY, "no other voter responds (expected: a voter that can become the leader)"));
    }

    private RaftPeerId named(String name) {
        List<RaftPeer> voters = configuration().voters();
        return named(voters, name).orElseThrow(() -> notFound(name, voters)).getId();
    }

    private static Optional<RaftPeer> named(List<RaftPeer> peers, String name) {
        return peers.stream()
                .filter(peer -> RaftIds.name(peer.getId()).equals(name))
                .findAny();
    }

    private static List<String> names(List<RaftPeer> peers) {
        return peers.stream().map(peer -> RaftIds.name(peer.getId())).sorted().toList();
    }

    /** The leader's replication state for a follower. */
    @Nullable
    FollowerInfo follower(RaftPeerId id) {
        LogAppender appender = appenders.of(id);
        return appender == null ? null : appender.getFollower();
    }

    boolean isResponsive(RaftPeerId id) {
        FollowerInfo state = follower(id);
        return state != null && !unresponsive(state);
    }

    private boolean unresponsive(FollowerInfo state) {
        return state.getLastRpcResponseTime().elapsedTimeMs() > unresponsiveAfterMs;
    }

    private ClusterConfiguration configuration() {
        return ClusterConfiguration.of(raft.division().getRaftConf());
    }

    private static StoreException notFound(String name, List<RaftPeer> expected) {
        return new StoreException(
                ErrorCode.MEMBER_NOT_FOUND,
                "member \"" + name + "\" not found (expected: one of " + names(expected) + ")");
    }
}
