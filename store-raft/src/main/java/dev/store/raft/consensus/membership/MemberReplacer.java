package dev.store.raft.consensus.membership;

import dev.store.api.error.GrpcErrors;
import dev.store.raft.MemberTerm;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces an unresponsive member with the node that runs under its name and address on another data directory.
 *
 * <p>The old member stays in the configuration until its successor has caught up. A single change then swaps the two. An
 * interrupted replacement therefore leaves the configuration as it was, and any leader can start it again.
 *
 * <p>Used by one thread of the leader, except for {@link #names}.
 */
final class MemberReplacer {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReplacer.class);
    private static final long RESPONSE_MS = 1_000;

    private final RaftPort raft;
    private final Membership membership;
    private final Reconfiguration reconfiguration;
    /** The id of the successor of each member that is being replaced. */
    private final Map<RaftPeerId, RaftPeerId> successors = new ConcurrentHashMap<>();

    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);
    /** Several replacements take turns, so that one that keeps failing does not block the others. */
    private int attempts;

    MemberReplacer(RaftPort raft, Membership membership) {
        this.raft = raft;
        this.membership = membership;
        this.reconfiguration = membership.reconfiguration();
    }

    /** Looks for successors and starts a replacement. Called periodically on the leader; may block. */
    void check() {
        List<RaftPeer> unresponsive = raft.members().stream()
                .filter(member -> !member.getId().equals(raft.self()) && !membership.isResponsive(member.getId()))
                .toList();
        successors.keySet().retainAll(unresponsive.stream().map(RaftPeer::getId).toList());
        List<RaftPeer> replaceable =
                unresponsive.stream().filter(this::findSuccessor).toList();
        var _ = reconfiguration.cancelIf(
                staging -> staging.isReplacement()
                        && !successors.containsValue(staging.joiner().getId()),
                "a change of the node at its address");
        if (!replaceable.isEmpty() && attempt.isDone()) {
            replace(replaceable.get(Math.floorMod(attempts, replaceable.size())));
        }
    }

    /** The members whose replacement has started and is not complete, in order of name. */
    List<String> names() {
        return raft.members().stream()
                .map(RaftPeer::getId)
                .filter(successors::containsKey)
                .map(RaftIds::name)
                .sorted()
                .toList();
    }

    /** Clears the state, because this member is no longer the leader. */
    void clear() {
        successors.clear();
    }

    /** Whether a successor responds at the member's address right now. */
    private boolean findSuccessor(RaftPeer member) {
        String name = RaftIds.name(member.getId());
        RaftPeerId found = RaftPeerId.valueOf(currentTerm(member).join().member());
        if (found.equals(member.getId()) || !RaftIds.name(found).equals(name)) {
            return false;
        }
        if (!found.equals(successors.put(member.getId(), found))) {
            LOG.info("member {} was started with a new data directory, and is being replaced: id={}", name, found);
        }
        return true;
    }

    private void replace(RaftPeer member) {
        String name = RaftIds.name(member.getId());
        boolean learner = raft.division().getRaftConf().getPeer(member.getId(), RaftPeerRole.LISTENER) != null;
        RaftPeer successor = RaftPort.as(
                learner ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER,
                RaftPeer.newBuilder(raft.endpoints().announcedOf(member).of(member, member.getPriority()))
                        .setId(successors.get(member.getId()))
                        .build());
        CompletableFuture<Void> started = reconfiguration.tryReplace(member, successor);
        if (started == null) {
            return;
        }
        attempts++;
        attempt = started.whenComplete((done, failure) -> {
            if (failure == null) {
                LOG.info("member {} was replaced: id={}", name, successor.getId());
            } else {
                LOG.warn(
                        "the replacement of member {} was interrupted and will be retried: {}",
                        name,
                        GrpcErrors.fromGrpc(failure).getMessage());
            }
        });
    }

    private CompletableFuture<MemberTerm> currentTerm(RaftPeer member) {
        MemberTerm none = new MemberTerm(member.getId().toString(), 0);
        try {
            return raft.endpoints()
                    .exactlyAt(raft.endpoints().of(member).client())
                    .currentTerm()
                    .copy()
                    .completeOnTimeout(none, RESPONSE_MS, TimeUnit.MILLISECONDS)
                    .exceptionally(failure -> none);
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(none);
        }
    }
}
