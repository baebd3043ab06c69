package dev.store.api.client;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseKeepAliveResponse;
import dev.store.api.v1.LeaseKeepAliveResult;
import io.grpc.SynchronizationContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Renews the leases of a client. Leases that are due, or nearly due, are batched into one message per namespace on one
 * stream. If the member does not respond quickly, the renewal is hedged: it is also sent to other members, one after
 * another, and the first response counts. So no lease expires because a member hangs, or waits for one that does.
 * After an {@link Outage}, the renewer waits for one member for up to half of the time that its leases have left.
 *
 * <p>All code runs in one synchronization context, without locks or blocking.
 */
final class LeaseRenewer {
    private static final Backoff BACKOFF = new Backoff(50_000_000L, 1_000_000_000L);
    private static final long MIN_HEDGE_DELAY_NANOS = 300_000_000L;
    private static final long MAX_HEDGE_DELAY_NANOS = 5_000_000_000L;
    /** Maximum number of members that are tried within a third of the TTL, and of streams that are open at once. */
    private static final int MEMBERS_IN_TURN = 4;

    /** One keepalive message in flight, with its lease handles by id. */
    private record Batch(KeepAliveStream on, Map<Long, List<RenewedLease>> leases, long sentNanos) {}

    private final ClientContext clientContext;
    private final SynchronizationContext context;

    /** The leases that are neither closed nor lost, in the order in which they are renewed. */
    private final Set<RenewedLease> kept = new LinkedHashSet<>();

    /** The messages without a response, on the current and the slow streams, oldest first. */
    private final List<Batch> inFlight = new ArrayList<>();

    /** The stream for new messages, which is never among the slow ones; null until a renewal opens one. */
    private @Nullable KeepAliveStream stream;

    /** Streams that did not respond in time, but still may. */
    private final List<KeepAliveStream> slow = new ArrayList<>();

    /** The member that the next stream avoids; null once a response has arrived. */
    private @Nullable Endpoint failed;

    /** Jitter factor of the hedging delay, so that the clients of a failed member do not all fail over at once. */
    private double jitter = nextJitter();

    private @Nullable StoreException lastFailure;

    /** The timer of the next tick. */
    private Timer.@Nullable Task wake;

    /** The end of the backoff; valid only while paused is set. */
    private long pausedUntilNanos;

    private boolean paused;
    private int failures;
    private boolean closed;

    LeaseRenewer(ClientContext clientContext) {
        this.clientContext = clientContext;
        this.context = new SynchronizationContext((thread, failure) -> loseAll(GrpcErrors.fromGrpc(failure)));
    }

    SynchronizationContext context() {
        return context;
    }

    void add(RenewedLease lease) {
        context.execute(() -> {
            if (closed) {
                lease.lose(closedError());
            } else {
                kept.add(lease);
                tick();
            }
        });
    }

    void remove(RenewedLease lease) {
        context.execute(() -> {
            if (kept.remove(lease)) {
                tick();
            }
        });
    }

    /**
     * Drops expired leases, hedges an unresponsive stream, renews the leases that are due, and schedules the next tick.
     */
    private void tick() {
        if (wake != null) {
            wake.cancel();
            wake = null;
        }
        long now = System.nanoTime();
        for (RenewedLease lease : new ArrayList<>(kept)) {
            if (lease.expiresNanos() - now <= 0) {
                kept.remove(lease);
                lease.lose(notAcknowledged(lease));
            }
        }
        if (kept.isEmpty() || closed) {
            closeStream();
            return;
        }
        KeepAliveStream open = stream;
        Batch oldest = open == null ? null : oldestOn(open);
        if (open != null && oldest != null && now - hedgeAtNanos(oldest, now) > 0) {
            hedge(open);
            return;
        }
        if (!paused || pausedUntilNanos - now <= 0) {
            paused = false;
            renew(now);
        }
        wake = clientContext.timer().after(nextNanos(now) - now, () -> context.execute(this::tick));
    }

    private @Nullable Batch oldestOn(KeepAliveStream open) {
        for (Batch batch : inFlight) {
            if (batch.on() == open) {
                return batch;
            }
        }
        return null;
    }

    /** Hedges an unresponsive stream with another one, to the next endpoint. Its watchdog replaces a silent connection. */
    private void hedge(KeepAliveStream hung) {
        StoreException cause = new StoreException(
                ErrorCode.DEADLINE_EXCEEDED,
                hung.endpoint().address() + ": no response to a keepalive within " + hedgeDelayNanos() / 1_000_000
                        + " ms");
        if (clientContext.endpoints().outageWaitNanos(Long.MAX_VALUE) > 0) {
            failures = 0; // The backoff has grown during the outage, and little of the TTL is left.
        }
        keepAsSlow(hung);
        lost(hung, cause);
    }

    private void keepAsSlow(KeepAliveStream late) {
        slow.add(late);
        if (slow.size() >= MEMBERS_IN_TURN) {
            // Keep the oldest stream: if all members are slow, its response is the one that arrives in time.
            closeSlow(slow.remove(1));
        }
    }

    private void closeSlow(KeepAliveStream late) {
        inFlight.removeIf(batch -> batch.on() == late);
        late.close();
    }

    private void renew(long now) {
        boolean due = false;
        for (RenewedLease lease : kept) {
            due |= lease.dueNanos() - now <= 0;
        }
        if (!due) {
            return;
        }
        Map<String, Map<Long, List<RenewedLease>>> byNamespace = new LinkedHashMap<>();
        for (RenewedLease lease : kept) {
            if (lease.dueNanos() - now <= lease.slackNanos()) {
                byNamespace
                        .computeIfAbsent(lease.namespace(), namespace -> new LinkedHashMap<>())
                        .computeIfAbsent(lease.id(), id -> new ArrayList<>(1))
                        .add(lease);
                // Retry at this time if no response arrives.
                lease.due(now + Math.max(MIN_HEDGE_DELAY_NANOS, RenewedLease.intervalNanos(lease.ttlNanos())));
            }
        }
        if (stream == null) {
            KeepAliveStream opened = new KeepAliveStream(this, next(now));
            stream = opened;
            opened.open();
        }
        for (Map.Entry<String, Map<Long, List<RenewedLease>>> entry : byNamespace.entrySet()) {
            send(entry.getKey(), entry.getValue(), now);
        }
    }

    /** Picks a member with no keepalive in flight or, if there is none, any member but the last one that failed. */
    private Endpoint next(long now) {
        Endpoints endpoints = clientContext.endpoints();
        if (outageWaitNanos(now) > 0) {
            return endpoints.pick(null);
        }
        Set<Endpoint> tried = new LinkedHashSet<>();
        slow.stream().filter(late -> !late.channel().isRetired()).forEach(late -> tried.add(late.endpoint()));
        if (failed != null) {
            tried.add(failed);
        }
        return tried.size() < endpoints.size() ? endpoints.pickOther(tried) : endpoints.pick(failed);
    }

    private void send(String namespace, Map<Long, List<RenewedLease>> leases, long now) {
        Map<Long, List<RenewedLease>> part = new LinkedHashMap<>();
        for (Map.Entry<Long, List<RenewedLease>> lease : leases.entrySet()) {
            part.put(lease.getKey(), lease.getValue());
            if (part.size() == Limits.KEEPALIVE_LEASES) {
                sendPart(namespace, part, now);
                part = new LinkedHashMap<>();
            }
        }
        if (!part.isEmpty()) {
            sendPart(namespace, part, now);
        }
    }

    private void sendPart(String namespace, Map<Long, List<RenewedLease>> part, long now) {
        KeepAliveStream open = stream;
        if (open != null) {
            inFlight.add(new Batch(open, part, now));
            open.send(LeaseKeepAliveRequest.newBuilder()
                    .setNamespace(namespace)
                    .addAllLeaseIds(part.keySet())
                    .build());
        }
    }

    /** The time of the next tick. */
    private long nextNanos(long now) {
        long next = now + MAX_HEDGE_DELAY_NANOS;
        for (RenewedLease lease : kept) {
            next = earlier(next, lease.expiresNanos());
            if (!paused) {
                next = earlier(next, lease.dueNanos());
            }
        }
        if (paused) {
            next = earlier(next, pausedUntilNanos);
        }
        KeepAliveStream open = stream;
        Batch oldest = open == null ? null : oldestOn(open);
        if (oldest != null) {
            next = earlier(next, hedgeAtNanos(oldest, now));
        }
        // Slightly later, because the timer uses a different clock.
        return next + 1_000_000L;
    }

    private long hedgeAtNanos(Batch oldest, long now) {
        long hedgeAt = oldest.sentNanos() + hedgeDelayNanos();
        long wait = outageWaitNanos(now);
        return wait > 0 && now + wait - hedgeAt > 0 ? now + wait : hedgeAt;
    }

    /** The client loses a lease at its own deadline, even if a new leader has restarted the TTL. */
    private long outageWaitNanos(long now) {
        long left = Long.MAX_VALUE;
        for (RenewedLease lease : kept) {
            left = Math.min(left, lease.expiresNanos() - now);
        }
        return clientContext.endpoints().outageWaitNanos(left / 2);
    }

    private static long earlier(long a, long b) {
        return a - b < 0 ? a : b;
    }

    private static double nextJitter() {
        return 0.75 + ThreadLocalRandom.current().nextDouble() / 2;
    }

    /**
     * The hedging delay. All members are tried within a third of the shortest TTL, which leaves each of them time to
     * respond late.
     */
    private long hedgeDelayNanos() {
        int members = Math.min(
                MEMBERS_IN_TURN,
                Math.max(Endpoints.PATHS, clientContext.endpoints().size()));
        return Math.max(MIN_HEDGE_DELAY_NANOS, (long) (thirdOfTtlNanos() * jitter / members));
    }

    private long thirdOfTtlNanos() {
        long timeout = MAX_HEDGE_DELAY_NANOS;
        for (RenewedLease lease : kept) {
            if (lease.ttlNanos() > 0) {
                timeout = Math.min(timeout, lease.ttlNanos() / 3);
            }
        }
        return Math.max(MIN_HEDGE_DELAY_NANOS, timeout);
    }

    void onResponse(KeepAliveStream from, LeaseKeepAliveResponse response) {
        Batch batch = null;
        for (Batch candidate : inFlight) {
            if (candidate.on() == from && matchesBatch(response, candidate)) {
                batch = candidate;
                break;
            }
        }
        if (batch == null) {
            return; // An unsolicited response must not extend any lease.
        }
        inFlight.remove(batch);
        failures = 0;
        failed = null;
        lastFailure = null;
        from.endpoint().succeeded();
        if (from.channel().isRetired() && slow.contains(from)) {
            // Its renewals count, but the next ones need another connection.
            if (oldestOn(from) == null) {
                slow.remove(from);
                from.close();
            }
        } else if (slow.remove(from)) {
            // The slow stream has responded before its replacement, so switch back to it.
            if (stream != null) {
                slow.add(stream);
            }
            stream = from;
        } else {
            while (!slow.isEmpty()) {
                closeSlow(slow.remove(0));
            }
        }
        for (LeaseKeepAliveResult result : response.getResultsList()) {
            for (RenewedLease lease : batch.leases().getOrDefault(result.getLeaseId(), List.of())) {
                if (!kept.contains(lease)) {
                    continue;
                }
                if (result.getTtlMs() > 0) {
                    lease.renewed(result.getTtlMs() * 1_000_000L, batch.sentNanos());
                } else {
                    kept.remove(lease);
                    lease.lose(
                            result.getDenied() ? RenewedLease.denied(lease.id()) : RenewedLease.notFound(lease.id()));
                }
            }
        }
        tick();
    }

    private static boolean matchesBatch(LeaseKeepAliveResponse response, Batch batch) {
        if (response.getResultsCount() != batch.leases().size()) {
            return false;
        }
        int place = 0;
        for (long id : batch.leases().keySet()) {
            if (response.getResults(place++).getLeaseId() != id) {
                return false;
            }
        }
        return true;
    }

    /** Leaves a connection that the client no longer uses. A late response to a renewal in flight still counts. */
    void moved(KeepAliveStream from) {
        if (from != stream) {
            return;
        }
        stream = null;
        if (oldestOn(from) == null) {
            from.close();
        } else {
            keepAsSlow(from);
            makeDue(from, System.nanoTime());
        }
        tick();
    }

    void ended(KeepAliveStream from, StoreException cause) {
        if (slow.remove(from)) {
            inFlight.removeIf(batch -> batch.on() == from);
        } else if (from == stream && AuthInterceptor.isReplaced(cause)) {
            stream = null;
            makeDue(from, System.nanoTime());
            inFlight.removeIf(batch -> batch.on() == from);
            tick();
        } else if (from == stream) {
            if (cause.code() == ErrorCode.PERMISSION_DENIED) {
                failFirstRenewals(from, cause);
                sendLast(oldestOn(from));
            }
            lost(from, cause);
            inFlight.removeIf(batch -> batch.on() == from);
        }
    }

    /**
     * Fails the denied leases that were never renewed, because their caller is waiting. The others are retried while they live, in case
     * the permission returns. With several messages in flight, the client cannot tell which one was denied.
     */
    private void failFirstRenewals(KeepAliveStream from, StoreException denial) {
        List<Batch> sent = inFlight.stream().filter(batch -> batch.on() == from).toList();
        if (sent.size() != 1) {
            return;
        }
        for (List<RenewedLease> leases : sent.get(0).leases().values()) {
            for (RenewedLease lease : leases) {
                if (lease.ttlNanos() == 0 && kept.remove(lease)) {
                    lease.lose(denial);
                }
            }
        }
    }

    /** A denied message closes the stream, so from now on the messages of other namespaces go ahead of it. */
    private void sendLast(@Nullable Batch denied) {
        if (denied != null) {
            for (List<RenewedLease> leases : denied.leases().values()) {
                for (RenewedLease lease : leases) {
                    if (kept.remove(lease)) {
                        kept.add(lease);
                    }
                }
            }
        }
    }

    /** Makes the renewals in flight on a failed stream due again, so that they are sent to another member. */
    private void lost(KeepAliveStream from, StoreException cause) {
        stream = null;
        jitter = nextJitter();
        long now = System.nanoTime();
        makeDue(from, now);
        from.endpoint().failed(cause.code(), from.channel());
        failed = from.endpoint();
        lastFailure = cause;
        failures++;
        int members = clientContext.endpoints().size();
        pausedUntilNanos = failures < members ? now : now + BACKOFF.pauseNanos(failures);
        paused = true;
        tick();
    }

    private void makeDue(KeepAliveStream from, long now) {
        for (Batch batch : inFlight) {
            if (batch.on() == from) {
                for (List<RenewedLease> leases : batch.leases().values()) {
                    leases.forEach(lease -> lease.due(now));
                }
            }
        }
    }

    private StoreException notAcknowledged(RenewedLease lease) {
        StoreException failure = lastFailure;
        return new StoreException(
                failure == null ? ErrorCode.DEADLINE_EXCEEDED : failure.code(),
                "lease: " + lease.id() + " may have expired: no keepalive was acknowledged within its TTL"
                        + (failure == null ? "" : "; the last failure: " + failure.getMessage()));
    }

    private void closeStream() {
        KeepAliveStream open = stream;
        stream = null;
        inFlight.clear();
        if (open != null) {
            open.close();
        }
        slow.forEach(KeepAliveStream::close);
        slow.clear();
    }

    private void loseAll(StoreException cause) {
        for (RenewedLease lease : new ArrayList<>(kept)) {
            kept.remove(lease);
            lease.lose(cause);
        }
    }

    private static StoreException closedError() {
        return new StoreException(ErrorCode.CANCELED, "client: closed (expected: open)");
    }

    void close() {
        context.execute(() -> {
            closed = true;
            loseAll(closedError());
            tick();
        });
    }
}
