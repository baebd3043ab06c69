package dev.store.raft.consensus.founding;

import dev.store.api.error.GrpcErrors;
import dev.store.raft.FollowerStatus;
import dev.store.raft.FoundingPolicy;
import dev.store.raft.MemberClients;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.datadir.FoundingFile;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.founding.FoundingDecision.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.jspecify.annotations.Nullable;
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

    /** How long the only founder waits for its witnesses before its start fails. */
    private static final Duration WITNESS_TIMEOUT = Duration.ofMinutes(1);

    private final ReplicaOptions options;
    private final MemberClients members;
    private final Supplier<Optional<String>> earlierCluster;
    private final Consumer<String> restart;

    // Used by the starting thread, and then by the one thread that polls.
    private Verdict verdict = Verdict.FOUNDER;
    private Optional<String> veto = Optional.empty();
    private long queriedAtNanos;
    private long noClusterSeenAtNanos;

    /** Why this node may not found a cluster now; empty if it may, or has decided. Read by any thread. */
    private volatile String obstacle = "";

    /**
     * @param restart closes and reopens the replica; receives the reason
     */
    public EmptyStart(
            ReplicaOptions options,
            MemberClients members,
            Supplier<Optional<String>> earlierCluster,
            Consumer<String> restart) {
        this.earlierCluster = earlierCluster;
        this.options = options;
        this.members = members;
        this.restart = restart;
    }

    /** Reads the founding id, and asks the others if the data directory is empty. Must run before the node's id is read. */
    public OwnFounding beforeRatis(@Nullable TermIndex snapshot) throws IOException {
        OwnFounding founding = OwnFounding.open(options, snapshot);
        members.checkFounding(founding);
        if (options.initialMembers().isEmpty()
                || snapshot != null
                || !RaftIds.isName(DataDirectory.raftId(options.dataDirectory()))
                || Directories.list(DataDirectory.logDirectory(options)).stream()
                        .anyMatch(EmptyStart::hasEntries)) {
            return founding;
        }
        veto = switch (options.founding().mode()) {
            case NEVER -> Optional.of("cluster.founding is never");
            case ALL -> earlierCluster.get();
            case MAJORITY -> Optional.empty();
        };
        verdict = options.initialMembers().size() == 1 ? decideAlone() : queryMembers();
        noClusterSeenAtNanos = System.nanoTime();
        if (verdict == Verdict.REPLACEMENT) {
            becomeReplacement();
        }
        return founding;
    }

    /** A crash can leave a log file with only its header. */
    private static boolean hasEntries(Path file) {
        if (!file.getFileName().toString().startsWith("log_")) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            int header = SegmentedRaftLogFormat.getHeaderLength();
            // An entry starts with its length, and preallocated space is zero.
            return in.readNBytes(header).length == header && in.read() > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The only founder needs no vote, so it must decide before Ratis starts. */
    private Verdict decideAlone() {
        Verdict unasked = decide(FoundingDecision.Round.NONE).verdict();
        if (unasked == Verdict.REPLACEMENT) {
            return unasked;
        }
        if (unasked == Verdict.REFUSED) {
            throw new ReplicaException(
                    "data directory " + options.dataDirectory() + ": empty, and " + veto.orElseThrow()
                            + ". Check that node.data is correct and mounted, restore a backup, or set cluster.join: true to join a"
                            + " running cluster");
        }
        long startedAtNanos = System.nanoTime();
        while (queryMembers() == Verdict.NO_CLUSTER_SEEN) {
            if (obstacle.isEmpty()) {
                return Verdict.FOUNDER;
            }
            if (elapsed(startedAtNanos, WITNESS_TIMEOUT)
                    || Thread.currentThread().isInterrupted()) {
                throw ReplicaException.retryable(obstacle, new TimeoutException());
            }
            LockSupport.parkNanos(IDLE_INTERVAL.toNanos());
        }
        return Verdict.REPLACEMENT;
    }

    /** Why this node waits instead of founding a cluster, for its status. */
    public List<String> problems() {
        String reason = obstacle;
        return reason.isEmpty() ? List.of() : List.of(reason);
    }

    private FoundingDecision decide(FoundingDecision.Round round) {
        return new FoundingDecision(
                options.self().name(),
                options.initialMembers().size(),
                FoundingFile.exists(options.dataDirectory()),
                veto,
                options.founding().mode() == FoundingPolicy.Mode.ALL,
                round);
    }

    /** Blocks Raft traffic if nothing is decided yet. Must run before the Raft port opens. */
    public void guard(FounderGuard founderGuard) {
        founderGuard.allowFounding(obstacle.isEmpty());
        if (isUndecided()) {
            founderGuard.close();
        } else {
            obstacle = "";
        }
        if (verdict == Verdict.INCONCLUSIVE) {
            founderGuard.noteClusterExists();
        }
    }

    public boolean isUndecided() {
        return verdict == Verdict.NO_CLUSTER_SEEN || verdict == Verdict.INCONCLUSIVE;
    }

    /** Asks again. Called periodically while {@link #isUndecided}; may block. */
    public void poll(FounderGuard founderGuard, BooleanSupplier hasLog) {
        // A voter of the first election does not time out: without its id, the winner may never get a majority again.
        if (!founderGuard.clusterExists() || founderGuard.sawFirstElection()) {
            noClusterSeenAtNanos = System.nanoTime();
        }
        Verdict found = verdict;
        if (founderGuard.isClosed() && (founderGuard.clusterExists() || elapsed(queriedAtNanos, IDLE_INTERVAL))) {
            found = queryMembers();
            founderGuard.allowFounding(
                    obstacle.isEmpty() && found != Verdict.REPLACEMENT && found != Verdict.INCONCLUSIVE);
        }
        // While Raft traffic is blocked, a node has a log only if it won the first election.

        if (found == Verdict.FOUNDER || !founderGuard.isClosed() || hasLog.getAsBoolean()) {
            founderGuard.open();
            obstacle = "";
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
        Map<String, CompletableFuture<FollowerStatus>> calls = new LinkedHashMap<>();
        for (PeerAddress other : options.initialMembers()) {
            if (!other.name().equals(options.self().name())) {
                calls.put(other.clientEndpoint(), call(other.clientEndpoint()));
            }
        }
        options.founding().witnesses().forEach(witness -> calls.computeIfAbsent(witness, this::call));
        List<String> unresponsive = new ArrayList<>();
        List<FollowerStatus> responses = new ArrayList<>();
        boolean enforcesAccess = false;
        for (Map.Entry<String, CompletableFuture<FollowerStatus>> call : calls.entrySet()) {
            try {
                FollowerStatus response = call.getValue().join();
                // A witness need not be a voter, so it cannot confirm a leader or that this node may keep its id.
                responses.add(
                        options.founding().witnesses().contains(call.getKey())
                                ? response.withMayStartEmpty(List.of())
                                : response);
            } catch (CompletionException e) {
                enforcesAccess |= GrpcErrors.fromGrpc(e).details().containsKey(MemberClients.UNKNOWN_CALLER);
                // The member may just be starting. A backoff would delay the first calls of the new cluster.
                members.disconnect(call.getKey());
                unresponsive.add(call.getKey());
            }
        }
        queriedAtNanos = System.nanoTime();
        FoundingDecision decision = decide(new FoundingDecision.Round(responses, unresponsive, enforcesAccess));
        String reason = decision.obstacle();
        if (!reason.isEmpty() && !reason.equals(obstacle)) {
            LOG.warn("{}", reason);
        }
        obstacle = reason;
        return decision.verdict();
    }

    private CompletableFuture<FollowerStatus> call(String endpoint) {
        try {
            return members.at(endpoint)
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
