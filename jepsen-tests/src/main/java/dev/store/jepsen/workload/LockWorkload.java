package dev.store.jepsen.workload;

import dev.store.api.locks.LockSpec;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.harness.StableEndpoints;
import dev.store.jepsen.history.HistoryRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The {@code lock} and {@code semaphore} workloads: applications lock, work and unlock, and sometimes cancel or die.
 * Fencing tokens guard a counter in Store and an external one. At the end, no lock may have a holder or a waiter.
 */
public final class LockWorkload extends AbstractWorkload {
    private static final int CLIENTS = 8;
    private static final int LOCKS = 2;

    private final int permits;
    private final List<String> names;
    private final StableEndpoints endpoints;
    private final List<LockOwner> owners = new ArrayList<>();
    private final Map<String, FencedResource> resources = new ConcurrentHashMap<>();

    /** Creates the workload for locks with this maximum number of concurrent holders. */
    public LockWorkload(List<Node> nodes, HistoryRecorder recorder, Random random, int permits) {
        super(nodes, recorder, random, ClientGroup.of("lock", CLIENTS, 5));
        this.permits = permits;
        this.names = permits == 1
                ? IntStream.range(0, LOCKS).mapToObj(number -> "lock/" + number).toList()
                : List.of("semaphore/0");
        this.endpoints = new StableEndpoints(nodes);
    }

    @Override
    Runnable client(Random mine) {
        LockOwner owner = new LockOwner(endpoints, recorder, mine, resources);
        owners.add(owner);
        return () -> {
            String name = names.get(mine.nextInt(names.size()));
            owner.turn(permits == 1 ? LockSpec.exclusive(name) : LockSpec.permit(name, permits), name, permits == 1);
        };
    }

    @Override
    public void finish() {
        Cancellations.awaitLocksFree(
                owners.stream().map(LockOwner::store).toList(), names, LockOwner.TTL, Await.TIMEOUT);
    }

    @Override
    public void disconnect() {
        try (endpoints) {
            owners.forEach(LockOwner::close);
        }
    }
}
