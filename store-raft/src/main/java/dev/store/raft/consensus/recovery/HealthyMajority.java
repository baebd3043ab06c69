package dev.store.raft.consensus.recovery;

import dev.store.api.v1.MemberRole;
import dev.store.api.v1.StatusResponse;
import dev.store.raft.MemberClients;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.log.CommitIndexMarkerFile;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Asks the other voters whether the cluster can do without this member's files. A member of another history refuses the call.
 *
 * <p>A damaged member reports its damage in its own status before it asks. Of two members that find damage at the same time, at least
 * one therefore sees the other's, so they never both count on each other.
 */
public final class HealthyMajority {
    /** The start of the status problem of a damaged member. Members of other versions rely on this text. */
    static final String DAMAGED = "damaged files: ";

    /** The starts of the problems with which a voter cannot be relied on. */
    private static final List<String> UNHEALTHY = List.of(DAMAGED, "disk: a sync has not", "network: receives nothing");

    private static final long TIMEOUT_MILLIS = 3_000;

    private final ReplicaOptions options;
    private final MemberClients members;
    private final Map<String, String> voters;

    /** @param voters the client endpoints of all voters, by name */
    public HealthyMajority(ReplicaOptions options, MemberClients members, Map<String, String> voters) {
        this.options = options;
        this.members = members;
        this.voters = voters;
    }

    /** Whether the other voters are enough for a majority. */
    boolean isPossible() {
        return 2 * others().count() > voters.size();
    }

    /** Whether a majority without this member is healthy, and is led by one of its members. Blocks. */
    public boolean exists() {
        List<StatusResponse> healthy = healthy();
        return healthy.stream()
                .filter(status -> status.getRole() == MemberRole.MEMBER_ROLE_LEADER)
                .map(leader -> leader.getHeader().getRaftTerm())
                .anyMatch(term -> 2
                                * healthy.stream()
                                        .filter(status -> status.getHeader().getRaftTerm() == term)
                                        .count()
                        > voters.size());
    }

    /** The other voters that know a leader, report no damage or stall, and have applied what this member recorded as committed. Blocks. */
    List<StatusResponse> healthy() {
        long committed = CommitIndexMarkerFile.read(options.dataDirectory());
        List<CompletableFuture<StatusResponse>> calls =
                others().map(voter -> status(voter.getKey(), voter.getValue())).toList();
        return calls.stream()
                .map(CompletableFuture::join)
                .filter(status -> status.getRole() == MemberRole.MEMBER_ROLE_LEADER
                        || status.getRole() == MemberRole.MEMBER_ROLE_FOLLOWER)
                .filter(status ->
                        !status.getLeader().isEmpty() && status.getLog().getAppliedIndex() >= committed)
                .filter(status -> status.getProblemsList().stream()
                        .noneMatch(problem -> UNHEALTHY.stream().anyMatch(problem::startsWith)))
                .toList();
    }

    /** Describes damage that is not repaired yet, and what the operator can do. */
    String explain(String damage) {
        return DAMAGED + damage + ". Keep the data directory. "
                + (isPossible()
                        ? "This member repairs itself once a majority of the voters is healthy without it, so start any that are down. If there is no such majority, restore"
                        : "No majority of other voters can repair this member. Restore")
                + " a snapshot of a healthy member, or a backup, or what `store snapshot save FILE --from-data "
                + options.dataDirectory() + "` rescues from the stopped member";
    }

    private Stream<Map.Entry<String, String>> others() {
        return voters.entrySet().stream()
                .filter(voter -> !voter.getKey().equals(options.self().name()));
    }

    private CompletableFuture<StatusResponse> status(String name, String endpoint) {
        StatusResponse none = StatusResponse.getDefaultInstance();
        return CompletableFuture.completedFuture(endpoint)
                .thenCompose(at -> members.at(at).status())
                .thenApply(status -> RaftIds.name(status.getName()).equals(name) ? status : none)
                .completeOnTimeout(none, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failure -> none);
    }
}
