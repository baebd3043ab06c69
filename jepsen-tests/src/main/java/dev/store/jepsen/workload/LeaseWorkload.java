package dev.store.jepsen.workload;

import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@code lease} workload: clients keep leases alive for a while, and then wait for them to expire. A few other clients, the
 * neighbors, renew their leases throughout the run, which must not delay any expiry.
 */
public final class LeaseWorkload extends AbstractWorkload {
    private static final int CLIENTS = 16;
    private static final int NEIGHBORS = 3;
    private static final Duration NEIGHBOR_TTL = Duration.ofSeconds(3);
    private static final Duration KEEPALIVE = Duration.ofSeconds(2);

    private final AtomicLong numbers = new AtomicLong();
    private final AtomicInteger clients = new AtomicInteger();

    public LeaseWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, ClientGroup.of("lease", CLIENTS + NEIGHBORS, 20));
    }

    @Override
    Runnable client(Random mine) {
        if (clients.getAndIncrement() < NEIGHBORS) {
            long ttl = NEIGHBOR_TTL.toMillis();
            return () -> turn(mine, ttl, Integer.MAX_VALUE, (int) ttl / 3);
        }
        return () -> {
            int ttl = 1_000 + mine.nextInt(2_000);
            turn(mine, ttl, mine.nextInt(6), ttl);
        };
    }

    /** Grants a lease, renews it after random pauses, and then waits for it to expire. */
    private void turn(Random mine, long ttlMs, int renewals, int maxPauseMs) {
        LeaseProcess owner = new LeaseProcess(recorder, "lease/" + numbers.incrementAndGet());
        boolean granted = owner.tryGrant(node(mine), ttlMs);
        if (!granted && !owner.hasLease()) {
            return;
        }
        for (int i = 0; granted && i < renewals && !stopped(); i++) {
            Await.sleep(Duration.ofMillis(mine.nextInt(maxPauseMs)));
            if (owner.keepAlive(node(mine), KEEPALIVE).equals(Optional.of(0L))) {
                break;
            }
        }
        owner.awaitGone(() -> node(mine), Await.TIMEOUT);
    }

    private Node node(Random mine) {
        return nodes.get(mine.nextInt(nodes.size()));
    }
}
