package dev.store.server.dns;

import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceState;
import dev.store.server.records.KnownService;
import dev.store.server.records.KnownServices;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds services and nodes by names whose letter case means nothing, and which resolvers may even have changed. Most services are
 * found at once. For others, and for nodes, all services are gone through, at most once a second.
 */
final class Names {
    private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

    private final KnownServices services;
    private final Executor background;
    private final LongSupplier nanos;
    private final Map<String, Index> indexes = new ConcurrentHashMap<>();

    /**
     * All names of a namespace in lower case.
     *
     * @param services their names as they are, of those that have other letters too
     * @param addresses of nodes
     */
    record Spelled(Map<String, String> services, Map<String, String> addresses) {
        private static final Spelled NOTHING = new Spelled(Map.of(), Map.of());
    }

    private record Index(CompletableFuture<Spelled> names, long madeAt) {}

    /** @param background goes through all services */
    Names(KnownServices services, Executor background, LongSupplier nanos) {
        this.services = services;
        this.background = background;
        this.nanos = nanos;
    }

    /** A service that is written so, or in lower case; null if there is none. */
    @Nullable
    KnownService service(String namespace, String name) {
        KnownService exact = services.service(namespace, name);
        return exact != null ? exact : services.service(namespace, name.toLowerCase(Locale.ROOT));
    }

    /** The accepted service that best matches a name in any letter case; null if there is none. */
    @Nullable
    KnownService service(String namespace, String name, Spelled all, Predicate<String> accepted) {
        String lower = name.toLowerCase(Locale.ROOT);
        for (String spelling : List.of(name, lower, all.services.getOrDefault(lower, lower))) {
            KnownService service = accepted.test(spelling) ? services.service(namespace, spelling) : null;
            if (service != null) {
                return service;
            }
        }
        return null;
    }

    /** All names of a namespace, as they were a second ago or later. */
    CompletableFuture<Spelled> all(String namespace) {
        if (services.names(namespace).isEmpty()) {
            // Else each name that somebody invents would be kept.
            indexes.remove(namespace);
            return CompletableFuture.completedFuture(Spelled.NOTHING);
        }
        return indexes.compute(namespace, (name, known) -> {
                    long now = nanos.getAsLong();
                    return known != null && (now - known.madeAt < FRESH_NANOS || !known.names.isDone())
                            ? known
                            : new Index(CompletableFuture.supplyAsync(() -> look(name), background), now);
                })
                .names;
    }

    private Spelled look(String namespace) {
        Map<String, String> names = new HashMap<>();
        Map<String, String> addresses = new HashMap<>();
        for (String name : services.names(namespace)) {
            String lower = name.toLowerCase(Locale.ROOT);
            if (!lower.equals(name)) {
                names.put(lower, name);
            }
            KnownService service = services.service(namespace, name);
            if (service != null) {
                for (InstanceState state : service.instances()) {
                    Instance instance = state.getInstance();
                    addresses.put(instance.getNode().toLowerCase(Locale.ROOT), instance.getAddress());
                }
            }
        }
        return new Spelled(names, addresses);
    }
}
