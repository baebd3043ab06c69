package dev.store.e2e.docs;

import dev.store.api.client.Bytes;
import dev.store.api.client.Condition;
import dev.store.api.client.Entry;
import dev.store.api.client.EntryStream;
import dev.store.api.client.Keys;
import dev.store.api.client.Lease;
import dev.store.api.client.Op;
import dev.store.api.client.RangeAnswer;
import dev.store.api.client.RangeOp;
import dev.store.api.client.StoreClient;
import dev.store.api.client.TxnAnswer;
import dev.store.api.client.Watch;
import dev.store.api.client.WatchEvent;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The examples of the Java client's guide and reference, whose Java blocks must be excerpts of this file. */
final class JavaClientExamples {
    private JavaClientExamples() {}

    /** Runs all examples. */
    static void run(StoreClient store, String endpoints) {
        readme(endpoints);
        start(endpoints);
        pages(store);
        stream(store);
        errors(store);
        Map<String, String> config = new ConcurrentHashMap<>();
        Watch watch = watch(store, config);
        Entry from = entry(store, "account/from", "5");
        Entry to = entry(store, "account/to", "1");
        if (!transfer(store, from, "4", to, "2") || transfer(store, from, "3", to, "3")) {
            throw new IllegalStateException("the first transfer should be done, the second one is too late");
        }
        freshness(store, to.modRevision());
        requests(store, store.leases().grant(Duration.ofMinutes(1)).join().id());
        watch.close();
        register(store);
        settings().close();
    }

    private static Entry entry(StoreClient store, String key, String value) {
        store.kv().put(key, value).join();
        return store.kv().get(key).join().entry().orElseThrow();
    }

    private static void readme(String endpoints) {
        try (StoreClient client = StoreClient.connect(endpoints)) {
            client.kv().put("greeting", "hello").join();
        }
    }

    private static void start(String endpoints) {
        try (StoreClient store = StoreClient.connect(endpoints)) {
            long revision = store.kv().put("config/currency", "EUR").join().revision();
            Optional<String> currency = store.kv().get("config/currency").join().utf8();
            System.out.println(currency.orElse("?") + " since revision " + revision);
        }
    }

    private static void requests(StoreClient store, long leaseId) {
        Optional<Entry> before = store.kv()
                .put(Op.put("config/currency", "USD").lease(leaseId).returnPrevious())
                .join()
                .previous();
        long deleted = store.kv().delete(Keys.prefix("config/")).join().deleted();
        System.out.println(before + ", then deleted " + deleted);
    }

    private static void pages(StoreClient store) {
        RangeOp range = Op.range(Keys.prefix("service/")).limit(500).keysOnly();
        RangeAnswer page = store.kv().range(range).join();
        while (page.more()) {
            page = store.kv().range(range.after(page)).join();
        }
    }

    private static void stream(StoreClient store) {
        try (EntryStream entries = store.kv().stream(Keys.prefix("service/"))) {
            for (Entry entry : entries) {
                System.out.println(entry.key() + " = " + entry.utf8());
            }
        }
    }

    private static boolean transfer(StoreClient store, Entry from, String left, Entry to, String now) {
        TxnAnswer response = store.kv()
                .txn(Op.txn()
                        .when(Condition.unchanged(from), Condition.unchanged(to))
                        .then(Op.put(from.key(), Bytes.of(left)), Op.put(to.key(), Bytes.of(now)))
                        .otherwise(Op.range(Keys.of(from.key())), Op.range(Keys.of(to.key()))))
                .join();
        return response.succeeded();
    }

    private static void freshness(StoreClient store, long revision) {
        store.kv().get("a").join(); // linearizable
        store.kv().serializable().get("a").join(); // fast, never behind what this client has seen
        store.kv().serializable().atLeast(revision).get("a").join(); // at least this revision
        store.kv().get(Bytes.of("a"), revision).join(); // historical read
    }

    private static Watch watch(StoreClient store, Map<String, String> config) {
        return store.watch()
                .prefix("config/")
                .snapshot()
                .resnapshotWhenCompacted()
                .start(new WatchListener() {
                    @Override
                    public void onSnapshotStarted() {
                        config.clear();
                    }

                    @Override
                    public void onSnapshotEntries(List<Entry> entries) {
                        entries.forEach(entry -> config.put(entry.key().utf8(), entry.utf8()));
                    }

                    @Override
                    public void onEvents(WatchEvents batch) {
                        for (WatchEvent event : batch.events()) {
                            if (event.type() == WatchEvent.Type.PUT) {
                                config.put(event.key().utf8(), event.entry().utf8());
                            } else {
                                config.remove(event.key().utf8());
                            }
                        }
                    }

                    @Override
                    public void onClosed(@Nullable StoreException cause) {
                        System.out.println("watch closed: " + cause);
                    }
                });
    }

    private static void register(StoreClient store) {
        try (Lease lease = store.leases().open(Duration.ofSeconds(10)).join()) {
            store.kv()
                    .put(Op.put("service/payments/node-1", "10.0.0.1:8080").lease(lease.id()))
                    .join();
            serveUntil(lease.lost()); // then register again
        }
    }

    private static void errors(StoreClient store) {
        try {
            store.kv().put("a", "1").join();
        } catch (RuntimeException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            if (error.code().outcome() == ErrorCode.Outcome.UNKNOWN) {
                System.out.println("it may have been put: " + error.getMessage());
            }
        }
    }

    private static StoreClient settings() {
        return StoreClient.builder()
                .endpoints(List.of("127.0.0.1:7400", "127.0.0.1:7410", "127.0.0.1:7420"))
                .namespace("payments")
                .timeout(Duration.ofSeconds(2))
                .build();
    }

    /** Needs a cluster with TLS, so it is compiled but not run. */
    static StoreClient secured(String password) {
        return StoreClient.builder()
                .endpoints("store-1:7400,store-2:7400,store-3:7400")
                .authorities(Path.of("/etc/store/ca.pem"))
                .login("payments", password)
                .build();
    }

    /** Stands in for an application that serves requests until its lease is lost. */
    private static void serveUntil(CompletableFuture<StoreException> lost) {
        System.out.println("the lease was lost: " + lost.isDone());
    }
}
