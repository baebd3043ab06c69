package dev.store.raft.consensus.membership;

import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.FollowerStatus;
import dev.store.raft.MemberClients;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import java.time.Duration;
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

/**
 * Diagnoses why there is no leader: which voters are unreachable or cannot vote, and what the operator can do about
 * each.
 */
final class QuorumLossDiagnosis {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumLossDiagnosis.class);

    private static final long RESPONSE_MS = 1_000;

    private static final String EMPTY =
            "has an empty data directory and cannot vote until a leader has sent it the log; is its node.data"
                    + " the right directory, and is it mounted?";

    private final RaftPort raft;
    private final VoterStatus voters;
    private final PeerAddress self;
    private final Duration reportAfter;
    /** Used by one thread. */
    private long leaderSeenAt;

    private boolean checked;

    /** The diagnosis in one sentence. Empty if there is a leader or recently was one, or if the cause is unknown. */
    private volatile String reason = "";

    QuorumLossDiagnosis(RaftPort raft, VoterStatus voters, ReplicaOptions options) {
        this.raft = raft;
        this.voters = voters;
        this.self = options.self();
        this.reportAfter = options.timings().waits().noLeaderReport();
    }

    /** Adds the diagnosis to a status response. */
    StatusResponse explain(StatusResponse status) {
        String known = reason;
        return known.isEmpty() ? status : status.toBuilder().addProblems(known).build();
    }

    /** Updates the diagnosis. One thread calls this about once a second, and it may block on responses. */
    void check() {
        long now = System.nanoTime();
        if (!checked || raft.division().getInfo().getLeaderId() != null) {
            checked = true;
            leaderSeenAt = now;
            reason = "";
        } else if (now - leaderSeenAt > reportAfter.toNanos()) {
            String found = OwnMembership.isAdmitted(raft.division())
                    ? query(List.copyOf(raft.division().getRaftConf().getCurrentPeers()))
                    : "waiting to be added to a cluster: store member add " + self.name() + " --client "
                            + self.clientEndpoint() + " --raft " + self.raftEndpoint()
                            + " (not needed if it replaces a member with this name and these addresses: the leader then adds"
                            + " it automatically). If most members have lost their data, see \"Recover from quorum loss\" in"
                            + " docs/operations/backup.md";
            if (!found.equals(reason) && !found.isEmpty()) {
                LOG.warn("no leader: {}", found);
            }
            reason = found;
        }
    }

    private String query(List<RaftPeer> queried) {
        Map<RaftPeer, CompletableFuture<VoterResponse>> responses = new LinkedHashMap<>();
        queried.stream()
                .sorted(Comparator.comparing(voter -> voter.getId().toString()))
                .forEach(voter -> responses.put(voter, query(voter)));
        // If no voter has a log, this is a new cluster, and all of them may vote.
        boolean begun = responses.values().stream().anyMatch(response -> response.join().lastIndex >= 0);
        List<String> missing = new ArrayList<>();
        for (Map.Entry<RaftPeer, CompletableFuture<VoterResponse>> each : responses.entrySet()) {
            VoterResponse response = each.getValue().join();
            if (!response.leader.isEmpty()) {
                return "\"" + RaftIds.name(response.leader)
                        + "\" is the leader, but its messages do not arrive here: can it reach "
                        + ownRaftEndpoint() + ", does this member's disk hang, or is another node running as member \""
                        + RaftIds.name(raft.self()) + "\" (store member list)?";
            }
            String trouble = begun && response.trouble.isEmpty() && response.lastIndex < 0 ? EMPTY : response.trouble;
            if (!trouble.isEmpty()) {
                missing.add("\"" + RaftIds.name(each.getKey().getId()) + "\" " + trouble);
            }
        }
        return missing.isEmpty()
                ? ""
                : (queried.size() / 2 + 1) + " of " + queried.size() + " voters are needed; "
                        + String.join("; ", missing);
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
     * The response of one voter.
     *
     * @param leader the leader that it follows; empty for none
     * @param trouble why it cannot help to elect a leader, regardless of its log; empty if it can
     * @param lastIndex the last index in its log; -1 if the log is empty
     */
    private record VoterResponse(String leader, String trouble, long lastIndex) {}

    private CompletableFuture<VoterResponse> query(RaftPeer voter) {
        if (voter.getId().equals(raft.self())) {
            return CompletableFuture.completedFuture(
                    new VoterResponse("", "", voters.ownFollowerStatus().lastIndex()));
        }
        return voters.followerStatus(voter.getId().toString())
                .copy()
                .orTimeout(RESPONSE_MS, TimeUnit.MILLISECONDS)
                .handle((followerStatus, failure) -> failure == null
                        ? new VoterResponse(
                                followerStatus.leader(), trouble(voter, followerStatus), followerStatus.lastIndex())
                        : new VoterResponse(
                                "",
                                GrpcErrors.fromGrpc(failure).details().containsKey(MemberClients.FOUNDING_ID)
                                        ? "belongs to another history"
                                        : "does not respond at "
                                                + raft.endpoints().of(voter).client() + reason(failure),
                                -1));
    }

    private static String reason(Throwable failure) {
        return failure instanceof TimeoutException
                ? ""
                : " (" + GrpcErrors.fromGrpc(failure).getMessage() + ")";
    }

    /** Describes the problem if a node with another Raft id responds at a voter's address; otherwise empty. */
    private static String trouble(RaftPeer voter, FollowerStatus followerStatus) {
        if (!followerStatus.member().equals(voter.getId().toString())
                && RaftIds.name(followerStatus.member()).equals(RaftIds.name(voter.getId()))
                && followerStatus.lastIndex() < 0) {
            return EMPTY;
        }
        return followerStatus.member().equals(voter.getId().toString())
                ? ""
                : "is not running at its address: the node there has another data directory of member \""
                        + RaftIds.name(followerStatus.member()) + "\"; start the voter with its own data directory";
    }
}
