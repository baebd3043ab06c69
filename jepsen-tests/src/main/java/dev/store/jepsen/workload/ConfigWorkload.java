package dev.store.jepsen.workload;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Draft;
import dev.store.api.configuration.Published;
import dev.store.harness.Await;
import dev.store.harness.Node;
import dev.store.harness.StableEndpoints;
import dev.store.jepsen.history.HistoryRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * The {@code config} workload: publications and rollbacks of a few entries, some of them cancelled, and subscribers
 * that stay subscribed through all faults.
 */
public final class ConfigWorkload extends AbstractWorkload {
    private static final int ENTRIES = 3;
    private static final int CLIENTS = 5;
    private static final int SUBSCRIBERS = 6 * ENTRIES;

    private final StableEndpoints endpoints;
    private final List<StoreClient> stores = new ArrayList<>();
    private final List<RecordingSubscriber> subscribers = new ArrayList<>();
    private final AtomicLong contents = new AtomicLong();
    private final AtomicLong[] newest = new AtomicLong[ENTRIES];

    public ConfigWorkload(List<Node> nodes, HistoryRecorder recorder, Random random) {
        super(nodes, recorder, random, ClientGroup.of("config", CLIENTS, 15));
        this.endpoints = new StableEndpoints(nodes);
        for (int i = 0; i < ENTRIES; i++) {
            newest[i] = new AtomicLong();
        }
    }

    private StoreClient store() {
        StoreClient store = endpoints.client().build();
        stores.add(store);
        return store;
    }

    @Override
    public void start() {
        for (int client = 0; client < SUBSCRIBERS / ENTRIES; client++) {
            // The subscriptions of a client share one stream.
            StoreClient store = store();
            for (int entry = 0; entry < ENTRIES; entry++) {
                subscribers.add(new RecordingSubscriber(store, name(entry)));
            }
        }
        super.start();
    }

    @Override
    Runnable client(Random mine) {
        StoreClient store = store();
        OperationRecorder calls = new OperationRecorder(recorder);
        return () -> turn(store, calls, mine);
    }

    @Override
    public void finish() {
        OperationRecorder calls = new OperationRecorder(recorder);
        // Publish once more, so that no cancelled request can take effect afterwards.
        for (int entry = 0; entry < ENTRIES; entry++) {
            int last = entry;
            Await.until(
                    Await.TIMEOUT,
                    "the final publication",
                    () -> publish(stores.get(0), calls, last, asked -> asked).isPresent());
        }
        for (int i = 0; i < SUBSCRIBERS; i++) {
            RecordingSubscriber subscriber = subscribers.get(i);
            long wanted = newest[i % ENTRIES].get();
            Await.until(
                    Await.TIMEOUT, "version " + wanted + " at subscriber " + i, () -> subscriber.version() >= wanted);
            subscriber.close();
            calls.note(
                    "subscription",
                    subscriber.seen(),
                    Map.of("key", name(i % ENTRIES), "interruptions", subscriber.interruptions()));
        }
    }

    @Override
    public void disconnect() {
        try (endpoints) {
            stores.forEach(StoreClient::close);
        }
    }

    private void turn(StoreClient store, OperationRecorder calls, Random mine) {
        int entry = mine.nextInt(ENTRIES);
        long known = newest[entry].get();
        UnaryOperator<CompletableFuture<Published>> maybeAbandon = asked -> Cancellations.maybeAbandon(8, asked, mine);
        if (known > 2 && mine.nextInt(5) == 0) {
            long back = Math.max(1, known - mine.nextInt(5) - 1);
            Optional<Published> _ = calls.call(
                    "roll-back",
                    back,
                    Map.of("key", name(entry)),
                    () -> maybeAbandon.apply(store.config().rollback(name(entry), back, "")),
                    published -> toCompletion(entry, published));
        } else {
            Optional<Published> _ = publish(store, calls, entry, maybeAbandon);
        }
    }

    private Optional<Published> publish(
            StoreClient store,
            OperationRecorder calls,
            int entry,
            UnaryOperator<CompletableFuture<Published>> maybeAbandon) {
        String content = "content " + contents.incrementAndGet();
        return calls.call(
                "publish",
                content,
                Map.of("key", name(entry)),
                () -> maybeAbandon.apply(store.config().publish(Draft.of(name(entry), content))),
                published -> toCompletion(entry, published));
    }

    private RandomNodeClient.Completion toCompletion(int entry, Published published) {
        if (!published.first().changed()) {
            return RandomNodeClient.Completion.rejected("content unchanged");
        }
        long version = published.first().version();
        newest[entry].accumulateAndGet(version, Math::max);
        return RandomNodeClient.Completion.of(null, Map.of("version", version, "revision", published.revision()));
    }

    private static String name(int entry) {
        return "jepsen/entry-" + entry;
    }
}
