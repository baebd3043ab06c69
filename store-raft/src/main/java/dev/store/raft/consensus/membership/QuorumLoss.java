package dev.store.raft.consensus.membership;

import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.Following;
import dev.store.raft.PeerAddress;
import dev.store.raft.consensus.folder.RaftIds;
import dev.store.raft.consensus.replication.RaftPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out why there is no leader: which voters do not answer, or cannot vote, and what can be done about each. */
final class QuorumLoss {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumLoss.class);

    /** Elections take a moment, and need no word. */
    private static final long PATIENCE_NANOS = 5_000_000_000L;

    private static final long ANSWER_MS = 1_000;

    private static final String EMPTY = "has an empty data folder and cannot vote until a leader has filled it; is its"
            + " node.data the right folder, and mounted?";

    private final RaftPort raft;
    private final Voters voters;
    private final PeerAddress self;
    /** Used by one thread. */
    private long leaderSeenAt;

    private boolean looked;

    /** One sentence; empty if there is a leader, or was a moment ago, and while it is not known. */
    private volatile String reason = "";

    QuorumLoss(RaftPort raft, Voters voters, PeerAddress self) {
        this.raft = raft;
        this.voters = voters;
        this.self = self;
    }

    /** Adds the reason to a status. */
    StatusResponse explain(StatusResponse status) {
        String known = reason;
        return known.isEmpty() ? status : status.toBuilder().addProblems(known).build();
    }

    /** Looks again; called about once a second by one thread, which may wait for answers. */
    void look() {
        long now = System.nanoTime();
        if (!looked || raft.division().getInfo().getLeaderId() != null) {
            looked = true;
            leaderSeenAt = now;
            reason = "";
        } else if (now - leaderSeenAt > PATIENCE_NANOS) {
            String found = OwnMembership.isAdmitted(raft.division())
                    ? ask(List.copyOf(raft.division().getRaftConf().getCurrentPeers()))
                    : "waits to be added to a cluster: store member add " + self.name() + " --client "
                            + self.clientEndpoint() + " --raft " + self.raftEndpoint()
                            + " (not needed if it replaces a member with this name and these addresses: the leader then adds"
                            + " it automatically)";
            if (!found.equals(reason) && !found.isEmpty()) {
                LOG.warn("no leader: {}", found);
            }
            reason = found;
        }
    }

    private String ask(List<RaftPeer> asked) {
        Map<RaftPeer, CompletableFuture<Answer>> answers = new LinkedHashMap<>();
        asked.stream()
                .sorted(Comparator.comparing(voter -> voter.getId().toString()))
                .forEach(voter -> answers.put(voter, ask(voter)));
        // Where nobody has anything, a new cluster begins, and all may vote.
        boolean begun = answers.values().stream().anyMatch(answer -> answer.join().lastIndex >= 0);
        List<String> missing = new ArrayList<>();
        for (Map.Entry<RaftPeer, CompletableFuture<Answer>> each : answers.entrySet()) {
            Answer answer = each.getValue().join();
            if (!answer.leader.isEmpty()) {
                return "\"" + RaftIds.name(answer.leader) + "\" leads, but nothing of it arrives here: can it reach "
                        + ownRaftEndpoint() + ", or does another node run as member \""
                        + RaftIds.name(raft.self()) + "\" (store member list)?";
            }
            String trouble = begun && answer.trouble.isEmpty() && answer.lastIndex < 0 ? EMPTY : answer.trouble;
            if (!trouble.isEmpty()) {
                missing.add("\"" + RaftIds.name(each.getKey().getId()) + "\" " + trouble);
            }
        }
        return missing.isEmpty()
                ? ""
                : (asked.size() / 2 + 1) + " of " + asked.size() + " voters are needed; " + String.join("; ", missing);
    }

    /** The address at which the other members call this one. */
    private String ownRaftEndpoint() {
        return raft.members().stream()
                .filter(member -> member.getId().equals(raft.self()))
                .map(member -> raft.endpoints().of(member).raft())
                .findAny()
                .orElse(self.raftEndpoint());
    }

    /**
     * What a voter says.
     *
     * @param leader whom it follows; empty if nobody
     * @param trouble why it does not help to elect a leader, whatever it has; empty if it may
     * @param lastIndex the last index in its log; -1 if it has none
     */
    private record Answer(String leader, String trouble, long lastIndex) {}

    private CompletableFuture<Answer> ask(RaftPeer voter) {
        if (voter.getId().equals(raft.self())) {
            return CompletableFuture.completedFuture(
                    new Answer("", "", voters.ownFollowing().lastIndex()));
        }
        return voters.following(voter.getId().toString())
                .copy()
                .orTimeout(ANSWER_MS, TimeUnit.MILLISECONDS)
                .handle((following, failure) -> failure == null
                        ? new Answer(following.leader(), trouble(voter, following), following.lastIndex())
                        : new Answer(
                                "",
                                "does not answer at "
                                        + raft.endpoints().of(voter).client() + reason(failure),
                                -1));
    }

    private static String reason(Throwable failure) {
        return failure instanceof TimeoutException
                ? ""
                : " (" + GrpcErrors.fromGrpc(failure).getMessage() + ")";
    }

    /** Whether another one answers for a voter. */
    private static String trouble(RaftPeer voter, Following following) {
        if (!following.member().equals(voter.getId().toString())
                && RaftIds.name(following.member()).equals(RaftIds.name(voter.getId()))
                && following.lastIndex() < 0) {
            return EMPTY;
        }
        return following.member().equals(voter.getId().toString())
                ? ""
                : "is not who runs at its address: that is another data folder of member \""
                        + RaftIds.name(following.member()) + "\"; start it on its own";
    }
}
