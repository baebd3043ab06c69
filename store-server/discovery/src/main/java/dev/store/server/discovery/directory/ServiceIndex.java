package dev.store.server.discovery.directory;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.store.api.v1.InstanceState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the services whose instances have a key that only one protocol knows, such as a virtual address of Eureka. The index is built when
 * it is first asked, and then reads only the services that have changed. It holds hashes of the keys, so the caller must still filter the
 * instances. Thread-safe.
 */
public final class ServiceIndex {
    private static final Duration UNUSED_LIFETIME = Duration.ofMinutes(10);

    /** The sorted hashes of a service's keys at a revision. */
    private static final class Hashes {
        private final long revision;
        private final int[] sorted;

        Hashes(long revision, IntStream hashes) {
            this.revision = revision;
            this.sorted = hashes.sorted().distinct().toArray();
        }
    }

    /** @param revision that of the {@linkplain Aspect#DEFINITIONS definitions} before the services were read */
    private record Table(long revision, Map<String, Hashes> byService) {
        List<String> find(String key) {
            int hash = key.hashCode();
            List<String> found = new ArrayList<>();
            byService.forEach((service, hashes) -> {
                if (Arrays.binarySearch(hashes.sorted, hash) >= 0) {
                    found.add(service);
                }
            });
            return found;
        }
    }

    private final ServiceDirectory services;
    private final Function<InstanceState, Stream<String>> keys;
    private final Cache<String, Table> byNamespace =
            CacheBuilder.newBuilder().expireAfterAccess(UNUSED_LIFETIME).build();

    /**
     * Creates an empty index.
     *
     * @param keys they must not depend on an instance's health
     */
    public ServiceIndex(ServiceDirectory services, Function<InstanceState, Stream<String>> keys) {
        this.services = services;
        this.keys = keys;
    }

    /** Completes with the services that may have a key. If the index is outdated, the executor first updates it. */
    public CompletableFuture<List<String>> find(String namespace, String key, Executor executor) {
        Table table = byNamespace.getIfPresent(namespace);
        return table != null && table.revision == services.revision(namespace, Aspect.DEFINITIONS)
                ? CompletableFuture.completedFuture(table.find(key))
                : CompletableFuture.supplyAsync(() -> updated(namespace).find(key), executor);
    }

    private synchronized Table updated(String namespace) {
        long revision = services.revision(namespace, Aspect.DEFINITIONS);
        Table before = byNamespace.getIfPresent(namespace);
        if (before != null && before.revision == revision) {
            return before;
        }
        Map<String, Hashes> byService = new LinkedHashMap<>();
        for (String name : services.populated(namespace)) {
            ResolvedService service = services.service(namespace, name);
            Hashes known = before == null ? null : before.byService.get(name);
            if (service != null) {
                byService.put(name, known != null && known.revision == service.revision() ? known : hashes(service));
            }
        }
        Table table = new Table(revision, byService);
        // Any caller can name a namespace that does not exist.
        if (before != null || !byService.isEmpty()) {
            byNamespace.put(namespace, table);
        }
        return table;
    }

    private Hashes hashes(ResolvedService service) {
        return new Hashes(
                service.revision(), service.instances().stream().flatMap(keys).mapToInt(String::hashCode));
    }
}
