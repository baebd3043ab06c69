package dev.store.raft.consensus.membership;

import dev.store.api.error.GrpcErrors;
import dev.store.raft.FollowerStatus;
import dev.store.raft.MemberClients;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.membership.FounderRules.Verdict;
import dev.store.raft.consensus.replication.RaftPort;
import dev.store.raft.consensus.transport.FounderGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a node with an empty data directory is founding a cluster or has lost its disk. A node that is
 * configured with the list of founding members (the cluster's initial members) looks the same in both cases, so it asks
 * the other members. If it has lost its disk, the node takes a new id and joins as a replacement.
 *
 * <p>The first round of requests runs before Ratis starts. If it decides nothing, as for the first node of a new
 * cluster, the node starts with its Raft traffic blocked by {@link FounderGuard}, and keeps asking. Ratis cannot change
 * the id of a running server, so a later decision for a replacement restarts the replica.
 */
public final class EmptyStart {
    private static final Logger LOG = LoggerFactory.getLogger(EmptyStart.class);

    /** Only a member that drops packets or hangs takes this long. A closed port fails at once. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);
    /** How long the node waits for missing responses once it knows that the cluster exists. */
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(20);
    /** The interval between rounds while there is no sign of a cluster. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private final ReplicaOptions options;
    private final MemberClients members;
    private final Consumer<String> restart;

    // Used by the starting thread, and then by the one thread that polls.
    private Verdict verdict = Verdict.FOUNDER;
    private long queriedAtNanos;
    private long noClusterSeenAtNanos;

    /**
     * @param restart closes and reopens the replica; receives the reason
     */
    public EmptyStart(ReplicaOptions options, MemberClients members, Consumer<String> restart) {
        this.options = options;
        this.members = members;
        this.restart = restart;
    }

    /** Asks once if the data directory is empty. Must run before the node's id is read. */
    public void beforeRatis(boolean hasSnapshot) throws IOException {
        if (options.initialMembers().size() < 2
                || hasSnapshot
                || !RaftIds.isName(DataDirectory.raftId(options.dataDirectory()))
                || Directories.list(DataDirectory.logDirectory(options)).stream()
                        .anyMatch(file -> file.getFileName().toString().startsWith("log_"))) {
            return;
        }
        verdict = queryMembers();
        noClusterSeenAtNanos = System.nanoTime();
        if (verdict == Verdict.REPLACEMENT) {
            becomeReplacement();
        }
    }

    /** Blocks Raft traffic if nothing is decided yet. Must run before the Raft port opens. */
    void guard(FounderGuard founderGuard) {
        if (isUndecided()) {
            founderGuard.close(options.groupId());
        }
        if (verdict == Verdict.INCONCLUSIVE) {
            founderGuard.noteClusterExists();
        }
    }

    boolean isUndecided() {
        return verdict == Verdict.NO_CLUSTER_SEEN || verdict == Verdict.INCONCLUSIVE;
    }

    /** Asks again. Called periodically while {@link #isUndecided}; may block. */
    void poll(RaftPort raft) {
        FounderGuard founderGuard = raft.recipientCheck().founderGuard();
        // A voter of the first election does not time out: without its id, the winner may never get a majority again.
        if (!founderGuard.clusterExists() || founderGuard.sawFirstElection()) {
            noClusterSeenAtNanos = System.nanoTime();
        }
        Verdict found = verdict;
        if (founderGuard.isClosed() && (founderGuard.clusterExists() || elapsed(queriedAtNanos, IDLE_INTERVAL))) {
            found = queryMembers();
        }
        // While Raft traffic is blocked, a node has a log only if it won the first election.
        boolean hasLog = raft.division().getInfo().isAlive()
                && raft.division().getRaftLog().getNextIndex() > 0;
        if (found == Verdict.FOUNDER || !founderGuard.isClosed() || hasLog) {
            founderGuard.open();
            verdict = Verdict.FOUNDER;
        } else if ((found == Verdict.REPLACEMENT || elapsed(noClusterSeenAtNanos, DECISION_TIMEOUT))
                && founderGuard.retire()) {
            try {
                becomeReplacement();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            verdict = Verdict.REPLACEMENT;
            restart.accept("member \"" + options.self().name() + "\" has taken a new id to join as a replacement");
        } else if (found == Verdict.INCONCLUSIVE) {
            founderGuard.noteClusterExists();
        }
    }

    private void becomeReplacement() throws IOException {
        DataDirectory.assignFreshId(options.dataDirectory());
        LOG.warn(
                "data directory {} is empty, but the cluster already exists: joining as a replacement for member {}. If this is"
                        + " unexpected, check that node.data is correct and mounted",
                options.dataDirectory(),
                options.self().name());
    }

    private Verdict queryMembers() {
        Map<PeerAddress, CompletableFuture<FollowerStatus>> calls = new LinkedHashMap<>();
        for (PeerAddress other : options.initialMembers()) {
            if (!other.name().equals(options.self().name())) {
                calls.put(other, call(other));
            }
        }
        List<FollowerStatus> responses = new ArrayList<>();
        boolean enforcesAccess = false;
        for (Map.Entry<PeerAddress, CompletableFuture<FollowerStatus>> call : calls.entrySet()) {
            try {
                responses.add(call.getValue().join());
            } catch (CompletionException e) {
                enforcesAccess |= GrpcErrors.fromGrpc(e).details().containsKey(MemberClients.UNKNOWN_CALLER);
                // The member may just be starting. A backoff would delay the first calls of the new cluster.
                members.disconnect(call.getKey().clientEndpoint());
            }
        }
        queriedAtNanos = System.nanoTime();
        return enforcesAccess
                ? Verdict.REPLACEMENT
                : FounderRules.evaluate(
                        options.self().name(), options.initialMembers().size(), responses);
    }

    private CompletableFuture<FollowerStatus> call(PeerAddress other) {
        try {
            return members.at(other.clientEndpoint())
                    .followerStatus()
                    .copy()
                    .orTimeout(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static boolean elapsed(long sinceNanos, Duration time) {
        return System.nanoTime() - sinceNanos > time.toNanos();
    }
}
