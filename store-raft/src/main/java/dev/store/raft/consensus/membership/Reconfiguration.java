package dev.store.raft.consensus.membership;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.raft.ReplicaException;
import dev.store.raft.ReplicaOptions.Timings;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.consensus.ratis.replication.Appenders;
import dev.store.raft.consensus.ratis.replication.RaftPort;
import dev.store.raft.consensus.ratis.transport.PortProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the Raft configuration on the leader, one change at a time.
 *
 * <p>A change that adds a member starts with a {@link Staging} phase, which can take minutes. It is aborted if the new
 * member stops responding. The replacement of a member that lost its disk is also aborted in favor of any other change;
 * {@link MemberReplacer} starts it again.
 *
 * <p>Ratis 3.3.1 may give up on a new member that has not responded for three election timeouts
 * (LeaderStateImpl.checkProgress). On a busy machine a process needs longer for its first response, so the change is
 * retried if the node is alive.
 */
final class Reconfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(Reconfiguration.class);
    private static final int MAX_ATTEMPTS = 4;
    private static final long KEEP_MOVING_MS = 1_000;
    /** How long no replacement starts after another request, so that the request does not lose a race against it. */
    private static final Duration REPLACEMENT_DELAY = Duration.ofSeconds(2);

    private final RaftPort raft;
    private final Appenders appenders;
    private final VoterProbe probe;
    private final Runnable appendNoOp;
    private final Duration responseTimeout;
    private final AtomicReference<@Nullable Staging> staging = new AtomicReference<>();
    private long noReplacementBeforeNanos = System.nanoTime();

    Reconfiguration(RaftPort raft, Appenders appenders, VoterProbe probe, Timings timings, Runnable appendNoOp) {
        this.raft = raft;
        this.appenders = appenders;
        this.probe = probe;
        this.appendNoOp = appendNoOp;
        this.responseTimeout = Collections.max(
                List.of(timings.waits().joinerResponse(), timings.electionMax().multipliedBy(3)));
    }

    /** Completes when the next configuration is in effect. */
    CompletableFuture<Void> set(ClusterConfiguration now, ClusterConfiguration next, String whyNot) {
        return set(now, next, whyNot, 1);
    }

    /**
     * Swaps a member for its successor in a single change, once the successor has caught up.
     *
     * <p>Synchronized with {@link #preempt}, which therefore either prevents a replacement or finds it and cancels it.
     *
     * @return null if no replacement may start now
     */
    synchronized @Nullable CompletableFuture<Void> tryReplace(RaftPeer member, RaftPeer successor) {
        if (staging.get() != null || System.nanoTime() - noReplacementBeforeNanos < 0) {
            return null;
        }
        ClusterConfiguration now = ClusterConfiguration.of(raft.division().getRaftConf());
        return now.replacing(member, successor)
                .map(next -> once(now, next, "the new node did not respond or did not catch up", true))
                .orElse(null);
    }

    /**
     * Cancels the change in progress if it is still waiting for a new member, and if it matches.
     *
     * @return whether a change was canceled
     */
    boolean cancelIf(Predicate<Staging> matches, String reason) {
        Staging current = staging.get();
        return current != null && matches.test(current) && current.abort(reason);
    }

    /** Cancels a matching change, and keeps replacements from starting for a moment. */
    synchronized void preempt(Predicate<Staging> matches, String reason) {
        noReplacementBeforeNanos = System.nanoTime() + REPLACEMENT_DELAY.toNanos();
        var _ = cancelIf(matches, reason);
    }

    /** The error for a request that has to wait for the change in progress. */
    StoreException busy() {
        Staging current = staging.get();
        if (current == null || current.isReplacement()) {
            return new StoreException(
                    ErrorCode.MEMBERSHIP_BUSY, "another membership change is in progress; try again in a moment");
        }
        String name = RaftIds.name(current.joiner().getId());
        return new StoreException(
                ErrorCode.MEMBERSHIP_BUSY,
                "another membership change is in progress: \"" + name
                        + "\" is being added and is catching up. Wait until"
                        + " `store member list` shows it, or cancel the change with `store member remove " + name
                        + "`");
    }

    private CompletableFuture<Void> set(ClusterConfiguration now, ClusterConfiguration next, String whyNot, int tries) {
        preempt(Staging::isReplacement, "another membership change");
        return once(now, next, whyNot, false).exceptionallyCompose(failure -> {
            Throwable refusal = failure instanceof CompletionException ? failure.getCause() : failure;
            List<RaftPeer> joining = next.notIn(now);
            if (tries == MAX_ATTEMPTS
                    || joining.size() != 1
                    || refusal == null
                    || !(refusal.getCause() instanceof ReconfigurationTimeoutException)) {
                return CompletableFuture.failedFuture(failure);
            }
            return isAlive(joining.get(0)).thenCompose(living -> {
                if (!living) {
                    return CompletableFuture.failedFuture(failure);
                }
                LOG.info(
                        "member {} is alive but slow to respond; retrying the membership change",
                        joining.get(0).getId());
                return set(now, next, whyNot, tries + 1);
            });
        });
    }

    /** Whether a new member responds to RPCs and listens on its Raft port. */
    private CompletableFuture<Boolean> isAlive(RaftPeer member) {
        return probe.responsive(List.of(member))
                .thenApplyAsync(answering ->
                        answering.contains(member.getId().toString()) && !PortProbe.refuses(member.getAddress()));
    }

    private CompletableFuture<Void> once(
            ClusterConfiguration now, ClusterConfiguration next, String whyNot, boolean replacement) {
        if (!ClusterConfiguration.of(raft.division().getRaftConf()).sameAs(now)) {
            return CompletableFuture.failedFuture(new StoreException(
                    ErrorCode.MEMBERSHIP_BUSY, "a concurrent membership change came first; nothing was changed"));
        }
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(now.voters())
                .setListenersInCurrentConf(now.learners())
                .setServersInNewConf(next.voters())
                .setListenersInNewConf(next.learners())
                .build();
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = raft.setConfiguration(arguments);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(error(e, true, whyNot));
        }
        boolean atOnce = reply.isDone();
        List<RaftPeer> joining = next.notIn(now);
        Staging started =
                atOnce || joining.isEmpty() ? null : new Staging(raft, appenders, joining.get(0), replacement);
        if (started != null) {
            staging.set(started);
        }
        keepMoving(reply, started);
        // Ratis completes the reply while it holds the server's lock. A retry on that thread would wait for a thread of
        // Ratis
        // that needs the same lock.
        return reply.handleAsync((response, failure) -> {
            if (started != null) {
                staging.compareAndSet(started, null);
                if (started.cancelReason() != null) {
                    throw new StoreException(
                            ErrorCode.LEARNER_NOT_READY,
                            "adding \"" + RaftIds.name(started.joiner().getId()) + "\" was canceled by "
                                    + started.cancelReason() + "; nothing was changed");
                }
            }
            Throwable problem = failure != null ? failure : response.getException();
            if (problem != null) {
                throw error(problem, atOnce, whyNot);
            }
            return null;
        });
    }

    /**
     * Appends no-op entries while a change is in progress. Ratis 3.3.1 counts a new member as caught up only after it
     * was offered a snapshot, and checks whether a snapshot is due only while the member lacks an entry. So a member
     * that received all entries in an earlier attempt is not counted until the next write, and all other changes are
     * refused meanwhile.
     */
    private void keepMoving(CompletableFuture<RaftClientReply> change, @Nullable Staging started) {
        if (!change.isDone()) {
            CompletableFuture.delayedExecutor(KEEP_MOVING_MS, TimeUnit.MILLISECONDS)
                    .execute(() -> {
                        if (!change.isDone()) {
                            appendNoOp.run();
                            keepMoving(change, started);
                            if (started != null && started.isStuck(responseTimeout) && !change.isDone()) {
                                var _ = started.abort(null);
                                // The node may have moved to another address of its name; the next attempt must find
                                // it.
                                raft.routes().reconnect(started.joiner().getId());
                            }
                        }
                    });
        }
    }

    private StoreException error(Throwable failure, boolean refusedAtOnce, String whyNot) {
        Throwable cause =
                failure.getCause() != null && failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ReconfigurationInProgressException) {
            return busy();
        }
        if (cause instanceof NotLeaderException
                || cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException) {
            return refusedAtOnce
                    ? new StoreException(ErrorCode.NO_LEADER, "no leader: leadership was lost; nothing was changed")
                    : new StoreException(
                            ErrorCode.OUTCOME_UNKNOWN, "outcome unknown: leadership was lost during the change");
        }
        if (!(cause instanceof ReconfigurationTimeoutException)) {
            LOG.warn("membership change refused: {}", ReplicaException.describe(cause));
        }
        return new StoreException(ErrorCode.LEARNER_NOT_READY, "nothing was changed: " + whyNot, Map.of(), cause);
    }
}
