package dev.store.raft.consensus.leadership;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Limits;
import dev.store.raft.v1.KeepAliveReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/**
 * Batches the keepalives that this member sends to the leader. A keepalive is sent at once while few rounds are in
 * flight, and otherwise joins the next round. A round makes one call for each namespace, all at once, so that they
 * share a message and a leadership confirmation. Thousands of clients with one lease each then cost only a
 * few messages, and only a few commands when the renewals must be logged.
 *
 * <p>A keepalive never joins a call that was sent before it arrived, so the leader never counts the TTL from a time
 * before the keepalive. If a call fails, all its keepalives fail.
 */
public final class KeepAliveBatcher {
    /** The shortest time from one round to the next, unless a keepalive is urgent. */
    public static final Duration LINGER = Duration.ofMillis(250);

    /** Two rounds, so that keepalives that need no log entry seldom wait behind a round that does. */
    static final int ROUNDS_IN_FLIGHT = 2;

    private static final int NAMESPACES_PER_ROUND = 500;

    private final BiFunction<String, List<Long>, CompletableFuture<KeepAliveReply>> leader;
    private final ScheduledExecutorService timer;
    private final Executor detached;
    private final Duration overtakenAfter;
    private final Duration linger;

    /** The queued keepalives by namespace, with the longest-waiting namespace first. */
    @GuardedBy("this")
    private final Map<String, List<Waiting>> waiting = new LinkedHashMap<>();

    @GuardedBy("this")
    private int inFlight;

    /** Whether the queued keepalives wait only for a free slot. */
    @GuardedBy("this")
    private boolean due;

    /** Whether the timer will make the queued keepalives due. */
    @GuardedBy("this")
    private boolean lingering;

    @GuardedBy("this")
    private long lingerUntilNanos = System.nanoTime();

    private record Waiting(List<Long> leaseIds, CompletableFuture<KeepAliveReply> reply) {}

    /** One call to the leader, with the keepalives that share it. */
    private record Call(String namespace, List<Waiting> sharers) {
        List<Long> leaseIds() {
            return sharers.size() == 1
                    ? sharers.get(0).leaseIds()
                    : sharers.stream().flatMap(each -> each.leaseIds().stream()).toList();
        }

        void complete(KeepAliveReply reply) {
            int from = 0;
            for (Waiting each : sharers) {
                int to = from + each.leaseIds().size();
                each.reply()
                        .complete(
                                sharers.size() == 1
                                        ? reply
                                        : KeepAliveReply.newBuilder()
                                                .setRevision(reply.getRevision())
                                                .addAllLeases(
                                                        reply.getLeasesList().subList(from, to))
                                                .build());
                from = to;
            }
        }
    }

    /**
     * @param leader makes one call on the leader, and reports failures through the future
     * @param detached runs the callers' next steps; see {@link dev.store.raft.MemberClients#runDetached}
     * @param overtakenAfter how long a round may delay the next one, which a new leader might serve
     */
    public KeepAliveBatcher(
            BiFunction<String, List<Long>, CompletableFuture<KeepAliveReply>> leader,
            ScheduledExecutorService timer,
            Executor detached,
            Duration overtakenAfter,
            Duration linger) {
        this.leader = leader;
        this.timer = timer;
        this.detached = detached;
        this.overtakenAfter = overtakenAfter;
        this.linger = linger;
    }

    /**
     * Renews leases.
     *
     * @param leaseIds at most {@link Limits#KEEPALIVE_LEASES}
     * @return a result for each lease, in order
     */
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        Waiting keepalive = new Waiting(leaseIds, new CompletableFuture<>());
        send(add(namespace, keepalive, true));
        return keepalive.reply;
    }

    /** Like {@link #keepAlive}, but lingers for others if a round was sent a moment ago. */
    public CompletableFuture<KeepAliveReply> keepAliveSoon(String namespace, List<Long> leaseIds) {
        Waiting keepalive = new Waiting(leaseIds, new CompletableFuture<>());
        send(add(namespace, keepalive, false));
        return keepalive.reply;
    }

    private synchronized List<Call> add(String namespace, Waiting keepalive, boolean urgent) {
        waiting.computeIfAbsent(namespace, name -> new ArrayList<>()).add(keepalive);
        long leftNanos = lingerUntilNanos - System.nanoTime();
        if (urgent || (leftNanos <= 0 && !lingering) || timer.isShutdown()) {
            due = true;
        } else if (!lingering) {
            lingering = true;
            var _ = timer.schedule(() -> send(lingered()), leftNanos, TimeUnit.NANOSECONDS);
        }
        return nextRound();
    }

    private synchronized List<Call> lingered() {
        lingering = false;
        due = !waiting.isEmpty();
        return nextRound();
    }

    private synchronized List<Call> slotFreed() {
        inFlight--;
        return nextRound();
    }

    /** Moves queued keepalives into a new round; empty if none is due or no slot is free. */
    @GuardedBy("this")
    private List<Call> nextRound() {
        if (inFlight == ROUNDS_IN_FLIGHT || !due) {
            return List.of();
        }
        inFlight++;
        lingerUntilNanos = System.nanoTime() + linger.toNanos();
        List<Call> round = new ArrayList<>();
        for (int left = Math.min(waiting.size(), NAMESPACES_PER_ROUND); left > 0; left--) {
            String namespace = waiting.keySet().iterator().next();
            List<Waiting> all = Objects.requireNonNull(waiting.remove(namespace));
            int fitting = fitting(all);
            if (fitting < all.size()) {
                waiting.put(namespace, new ArrayList<>(all.subList(fitting, all.size())));
            }
            round.add(new Call(namespace, all.subList(0, fitting)));
        }
        due = !waiting.isEmpty();
        return Collections.unmodifiableList(round);
    }

    private static int fitting(List<Waiting> all) {
        long leases = 0;
        for (int i = 0; i < all.size(); i++) {
            leases += all.get(i).leaseIds().size();
            if (leases > Limits.KEEPALIVE_LEASES) {
                return Math.max(1, i);
            }
        }
        return all.size();
    }

    private void send(List<Call> round) {
        if (!round.isEmpty()) {
            detached.execute(() -> call(round));
        }
    }

    private void call(List<Call> round) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        ScheduledFuture<?> overtaking = timer.isShutdown()
                ? null
                : timer.schedule(() -> over.complete(true), overtakenAfter.toMillis(), TimeUnit.MILLISECONDS);
        var _ = over.thenRun(() -> {
            if (overtaking != null) {
                overtaking.cancel(false);
            }
            send(slotFreed());
        });
        AtomicInteger unanswered = new AtomicInteger(round.size());
        for (Call call : round) {
            var _ = leader.apply(call.namespace, call.leaseIds()).whenComplete((reply, failure) -> {
                // Send the next round first, so that it is in flight while these keepalives are completed.
                if (unanswered.decrementAndGet() == 0) {
                    over.complete(true);
                }
                if (failure == null) {
                    call.complete(reply);
                } else {
                    call.sharers.forEach(each -> each.reply().completeExceptionally(failure));
                }
            });
        }
    }
}
