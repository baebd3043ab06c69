package dev.store.api.client;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Returns a client to the highest-ranked of its {@link Endpoints} that is ready, and gathers its streams there, so that it holds one
 * connection. Clients rank the members independently and check at random times. A member that returns therefore gets its share of
 * them gradually, and no other client moves.
 *
 * <p>The checks begin when the client first turns to a second member. Each check schedules the next, so they never overlap.
 */
final class Rebalancer {
    /** One to two minutes. It doubles whenever a move did not last, as when the member had no room for the client's streams. */
    private static final Backoff INTERVAL = Backoff.of(Duration.ofMinutes(2), Duration.ofMinutes(16));

    private final ClientContext client;
    private final AtomicBoolean started = new AtomicBoolean();

    // Used only by the current check.
    private @Nullable Endpoint movedTo;
    private int failedMoves;

    Rebalancer(ClientContext client) {
        this.client = client;
    }

    /** Starts the periodic checks, unless they are running. */
    void start() {
        if (started.compareAndSet(false, true)) {
            schedule();
        }
    }

    private void schedule() {
        client.timer().after(INTERVAL.pauseNanos(failedMoves), () -> {
            if (!client.closed()) {
                var _ = check().whenComplete((done, failure) -> schedule());
            }
        });
    }

    /** Runs one check. It makes no call if the client uses only its first choice. */
    CompletableFuture<Void> check() {
        Endpoints endpoints = client.endpoints();
        Endpoint present = endpoints.pick(null);
        if (movedTo != null) {
            failedMoves = movedTo == present ? 0 : failedMoves + 1;
            movedTo = null;
        }
        boolean stays = endpoints.isOrdered() || client.followsLeader();
        return tryNext((stays ? List.of(present) : endpoints.ranked()).iterator(), present);
    }

    private CompletableFuture<Void> tryNext(Iterator<Endpoint> candidates, Endpoint present) {
        Endpoint candidate = candidates.hasNext() ? candidates.next() : null;
        if (candidate == null || (candidate == present && usesOnly(present))) {
            return CompletableFuture.completedFuture(null);
        }
        return ReadinessProbe.isReady(candidate).thenCompose(ready -> {
            if (ready) {
                moveTo(candidate);
                return CompletableFuture.completedFuture(null);
            }
            return tryNext(candidates, present);
        });
    }

    private boolean usesOnly(Endpoint endpoint) {
        return client.endpoints().all().stream().noneMatch(other -> other != endpoint && other.isInUse());
    }

    private void moveTo(Endpoint target) {
        movedTo = target;
        target.succeeded();
        client.endpoints().prefer(target);
        for (Endpoint other : client.endpoints().all()) {
            if (other != target) {
                other.leave();
            }
        }
    }
}
