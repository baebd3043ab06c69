package dev.store.raft.consensus.leadership;

import dev.store.api.Limits;
import dev.store.raft.v1.KeepAliveReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Batches the keepalives that this member sends to the leader. A keepalive is sent at once while few calls are in
 * flight. Otherwise it joins the next call for its namespace. Thousands of clients with one lease each then cost only a
 * few calls, and only a few commands when the renewals must be logged.
 *
 * <p>A keepalive never joins a call that was sent before it arrived, so the leader never counts the TTL from a time
 * before the keepalive. If a call fails, all its keepalives fail.
 */
public final class KeepAliveBatcher {
    /** Two calls, so that keepalives that need no log entry seldom wait behind a call that does. */
    static final int CALLS_IN_FLIGHT = 2;

    private final BiFunction<String, List<Long>, CompletableFuture<KeepAliveReply>> leader;
    private final ScheduledExecutorService timer;
    private final long overtakenAfterMs;

    private final Object lock = new Object();
    /** The queued keepalives by namespace, with the longest-waiting namespace first. Guarded by the lock. */
    private final Map<String, List<Waiting>> waiting = new LinkedHashMap<>();

    private int inFlight;

    private record Waiting(List<Long> leaseIds, CompletableFuture<KeepAliveReply> reply) {}

    /** One call to the leader, with the keepalives that share it. */
    private static final class Round {
        final String namespace;
        final List<Waiting> sharers;
        volatile @Nullable ScheduledFuture<?> overtaking;
        /** Whether this call has released its in-flight slot. Guarded by the lock. */
        boolean left;

        Round(String namespace, List<Waiting> sharers) {
            this.namespace = namespace;
            this.sharers = sharers;
        }

        List<Long> leaseIds() {
            return sharers.size() == 1
                    ? sharers.get(0).leaseIds()
                    : sharers.stream().flatMap(each -> each.leaseIds().stream()).toList();
        }
    }

    /**
     * @param leader makes one call on the leader, and reports failures through the future
     * @param overtakenAfter how long a call may delay the next one, which a new leader might serve
     */
    public KeepAliveBatcher(
            BiFunction<String, List<Long>, CompletableFuture<KeepAliveReply>> leader,
            ScheduledExecutorService timer,
            Duration overtakenAfter) {
        this.leader = leader;
        this.timer = timer;
        this.overtakenAfterMs = overtakenAfter.toMillis();
    }

    /**
     * Renews leases.
     *
     * @param leaseIds at most {@link Limits#KEEPALIVE_LEASES}
     * @return a result for each lease, in order
     */
    public CompletableFuture<KeepAliveReply> keepAlive(String namespace, List<Long> leaseIds) {
        Waiting keepalive = new Waiting(leaseIds, new CompletableFuture<>());
        Round next;
        synchronized (lock) {
            waiting.computeIfAbsent(namespace, name -> new ArrayList<>()).add(keepalive);
            next = begin();
        }
        send(next);
        return keepalive.reply;
    }

    /** Moves the keepalives of one namespace into a new call, if a slot is free. The caller holds the lock. */
    private @Nullable Round begin() {
        if (inFlight == CALLS_IN_FLIGHT || waiting.isEmpty()) {
            return null;
        }
        inFlight++;
        Iterator<Map.Entry<String, List<Waiting>>> first = waiting.entrySet().iterator();
        Map.Entry<String, List<Waiting>> line = first.next();
        first.remove();
        String namespace = line.getKey();
        List<Waiting> all = line.getValue();
        int fitting = fitting(all);
        if (fitting < all.size()) {
            waiting.put(namespace, new ArrayList<>(all.subList(fitting, all.size())));
        }
        return new Round(namespace, all.subList(0, fitting));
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

    private void send(@Nullable Round round) {
        if (round == null) {
            return;
        }
        CompletableFuture<KeepAliveReply> response = leader.apply(round.namespace, round.leaseIds());
        if (!response.isDone() && !timer.isShutdown()) {
            round.overtaking = timer.schedule(() -> leave(round), overtakenAfterMs, TimeUnit.MILLISECONDS);
        }
        var unused = response.whenComplete((reply, failure) -> {
            ScheduledFuture<?> overtaking = round.overtaking;
            if (overtaking != null) {
                overtaking.cancel(false);
            }
            // Send the next call first, so that it is in flight while these keepalives are completed.
            leave(round);
            if (failure == null) {
                complete(round, reply);
            } else {
                round.sharers.forEach(each -> each.reply().completeExceptionally(failure));
            }
        });
    }

    private void leave(Round round) {
        Round next;
        synchronized (lock) {
            if (round.left) {
                return;
            }
            round.left = true;
            inFlight--;
            next = begin();
        }
        send(next);
    }

    private static void complete(Round round, KeepAliveReply reply) {
        if (round.sharers.size() == 1) {
            round.sharers.get(0).reply().complete(reply);
            return;
        }
        int from = 0;
        for (Waiting each : round.sharers) {
            int to = from + each.leaseIds().size();
            each.reply()
                    .complete(KeepAliveReply.newBuilder()
                            .setRevision(reply.getRevision())
                            .addAllLeases(reply.getLeasesList().subList(from, to))
                            .build());
            from = to;
        }
    }
}
