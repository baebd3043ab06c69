package dev.store.jepsen.workload;

import dev.store.api.client.Bytes;
import dev.store.api.client.StoreClient;
import dev.store.api.error.GrpcErrors;
import dev.store.api.locks.HeldLock;
import dev.store.api.locks.LockSpec;
import dev.store.api.locks.Observation;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.harness.StableEndpoints;
import dev.store.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@code election} workload: candidates campaign through the Java client, and either lead briefly and resign, or
 * cancel first. Observers record the sequence of leaders.
 */
public final class ElectionWorkload extends AbstractWorkload {
    private static final String NAME = "election/leader";
    private static final int CLIENTS = 5;
    private static final int OBSERVERS = 3;

    private final StableEndpoints endpoints;
    private final List<StoreClient> stores = new ArrayList<>();
    private final List<Observation> observations = new ArrayList<>();
    private final List<List<Object>> seen = new ArrayList<>();
    private final AtomicLong terms = new AtomicLong();

    public ElectionWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, ClientGroup.of("election", CLIENTS, 5));
        this.endpoints = new StableEndpoints(nodes);
    }

    @Override
    public void start() {
        for (int i = 0; i < OBSERVERS; i++) {
            List<Object> sights = new ArrayList<>();
            seen.add(sights);
            observations.add(store().locks()
                    .observe(
                            NAME,
                            now -> now.ifPresent(holder -> {
                                synchronized (sights) {
                                    sights.add(List.of(holder.token(), holder.owner()));
                                }
                            })));
        }
        super.start();
    }

    @Override
    Runnable client(Random mine) {
        StoreClient store = store();
        HistoryRecorder.Worker worker = recorder.worker();
        return () -> turn(store, worker, mine);
    }

    @Override
    public void finish() {
        // Elect one final leader, which all observers must eventually see.
        String owner = "last";
        HeldLock last = Await.value(
                Await.TIMEOUT,
                "the final leader",
                () -> java.util.Optional.of(store().locks()
                        .lock(LockSpec.exclusive(NAME).owner(owner).atMost(Duration.ofSeconds(20)))
                        .join()));
        HistoryRecorder.Worker worker = recorder.worker();
        for (int i = 0; i < observations.size(); i++) {
            List<Object> sights = seen.get(i);
            Await.until(Await.TIMEOUT, "the final leader at each observer", () -> {
                synchronized (sights) {
                    return sights.contains(List.of(last.token(), owner));
                }
            });
            observations.get(i).close();
            worker.invoke("observation", (long) i, Map.of("key", NAME));
            synchronized (sights) {
                worker.ok(List.copyOf(sights), Map.of());
            }
        }
        last.close();
    }

    @Override
    public void disconnect() {
        try (endpoints) {
            stores.forEach(StoreClient::close);
        }
    }

    private void turn(StoreClient store, HistoryRecorder.Worker worker, Random mine) {
        String owner = "candidate-" + terms.incrementAndGet();
        worker.invoke("lock", owner, Map.of("key", NAME, "lease-sent", 0L, "ttl", 0L));
        CompletableFuture<HeldLock> campaign = store.locks()
                .lock(LockSpec.exclusive(NAME)
                        .owner(owner)
                        .value(Bytes.of(owner))
                        .ttl(Duration.ofSeconds(3))
                        .atMost(Duration.ofSeconds(3)));
        if (mine.nextInt(4) == 0) {
            // Simulates an application's own timeout. A candidate that cancels must neither lead nor block others.
            Await.sleep(Duration.ofMillis(mine.nextInt(150)));
            campaign.cancel(true);
        }
        HeldLock held;
        try {
            held = campaign.join();
        } catch (CancellationException e) {
            worker.info("cancelled", Map.of());
            return;
        } catch (CompletionException e) {
            worker.info(String.valueOf(GrpcErrors.fromGrpc(e).getMessage()), Map.of());
            return;
        }
        // The client reports the loss of a lease in time, so the candidate is the leader until that report.
        boolean lost = held.lost().isDone();
        if (lost) {
            worker.info("lost immediately", Map.of());
            held.close();
            return;
        }
        worker.ok(held.token(), Map.of("token", held.token()));
        Await.sleep(Duration.ofMillis(mine.nextInt(100)));
        worker.invoke("unlock", held.token(), Map.of("key", NAME));
        held.close();
        worker.ok(held.token(), Map.of());
    }

    private StoreClient store() {
        StoreClient store = endpoints.client().timeout(Duration.ofSeconds(5)).build();
        synchronized (stores) {
            stores.add(store);
        }
        return store;
    }
}
