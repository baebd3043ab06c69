package dev.store.e2e.released;

import dev.store.api.client.StoreClient;
import dev.store.api.configuration.Identity;
import dev.store.api.configuration.LiveConfig;
import dev.store.api.discovery.ServiceListener;
import dev.store.api.discovery.ServiceWatch;
import dev.store.harness.Await;
import dev.store.harness.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tests the Java client's disk caches of configuration and services. A connected client writes them, and a client
 * without a cluster reads them.
 */
final class ClientCaches {
    private static final String SERVICE = "web";
    private static final String ENTRY = "pay/limits.yaml";

    private ClientCaches() {}

    /** Fills the caches with a connected client. */
    static void fill(String endpoint, Path directory) {
        follow(endpoint, directory);
    }

    /**
     * Returns what a client without a reachable cluster reads from the caches: the service's instances, and a value of
     * the entry.
     */
    static List<String> read(Path directory) {
        return follow("127.0.0.1:" + Ports.free(), directory);
    }

    private static List<String> follow(String endpoint, Path directory) {
        List<String> known = new CopyOnWriteArrayList<>();
        ServiceListener listener = update ->
                update.state().instances().forEach(instance -> known.add(instance.node() + "/" + instance.id()));
        try (StoreClient client = StoreClient.connect(endpoint);
                ServiceWatch watch = client.services().lastKnown(directory).watch(SERVICE, listener);
                LiveConfig config = client.config()
                        .follow()
                        .entry(ENTRY)
                        .as(Identity.of("i-2"))
                        .cachedIn(directory)
                        .cacheAfter(Duration.ofMillis(100))
                        .open()) {
            Await.until(
                    Await.TIMEOUT,
                    "a service and an entry by " + watch,
                    () -> !known.isEmpty() && config.version(ENTRY).isPresent());
            known.add("max=" + config.values(ENTRY).integer("max", 0));
        }
        return known;
    }
}
