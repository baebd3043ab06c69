package dev.store.server.regions.services;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.server.discovery.regions.ImportFence;
import dev.store.server.discovery.request.InstanceKey;
import dev.store.server.discovery.view.ServiceSnapshot;
import dev.store.server.discovery.view.ServiceView;
import dev.store.server.kernel.records.RecordFeed;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services and instances that a copy still lacks. In a full namespace they wait here, so that one of them can take the place of each
 * removed instance. Otherwise a deployment at the source would empty the copy. One thread uses it, and it blocks.
 */
final class CopyAdditions {
    /** A stream whose additions were refused is replaced after this time, so that all are sent and tried again. */
    private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    /** No more instances wait than this, and than a share of it for each service. */
    private static final int MAX_WAITING = 10_000;

    private static final int MAX_WAITING_PER_SERVICE = 100;

    private final ServiceView view;
    private final ImportFence fence;
    private final Map<String, Map<InstanceKey, Instance>> waiting = new HashMap<>();

    /** Why additions were left out; null if none were. */
    private @Nullable StoreException refusal;

    private long refusedNanos;

    /** Whether some additions are no longer here, so that only a new stream completes the copy. */
    private boolean dropped;

    CopyAdditions(ServiceView view, ImportFence fence) {
        this.view = view;
        this.fence = fence;
    }

    void create(String service) {
        waiting.putIfAbsent(service, new LinkedHashMap<>());
    }

    void put(Instance instance) {
        waiting.computeIfAbsent(instance.getService(), service -> new LinkedHashMap<>())
                .put(InstanceKey.of(instance), instance);
    }

    void forget(String service) {
        waiting.remove(service);
    }

    void forget(String service, InstanceKey instance) {
        Stream.ofNullable(waiting.get(service)).forEach(instances -> instances.remove(instance));
    }

    /** Writes everything in few transactions, unless the namespace is known to be full. */
    void writeAll() {
        if (refusal == null) {
            write(List.copyOf(waiting.keySet()), Integer.MAX_VALUE, true);
        }
    }

    /**
     * Writes the replacements, which need no room, and then each service that fits, the smallest first.
     *
     * @param removals the services that have just changed, with the number of instances that each has lost
     */
    void writeWhatFits(Map<String, Integer> removals) {
        removals.forEach((service, count) -> {
            if (count > 0 && waiting.containsKey(service)) {
                write(List.of(service), count, false);
            }
        });
        waiting.entrySet().stream()
                .filter(entry -> removals.containsKey(entry.getKey()))
                .sorted(Comparator.comparingInt(entry -> entry.getValue().size()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(service -> write(List.of(service), Integer.MAX_VALUE, true));
        trim();
        refusal = waiting.isEmpty() && !dropped ? null : refusal;
    }

    private void write(List<String> services, int each, boolean needsRoom) {
        CopyBatch batch = new CopyBatch(fence.id().region(), fence::command, command -> {
            if (needsRoom) {
                fence.requireRoom(command);
            }
            fence.commit(command);
        });
        try {
            for (String service : services) {
                batch.create(service);
                waiting.getOrDefault(service, Map.of()).values().stream()
                        .limit(each)
                        .forEach(batch::put);
            }
            batch.flush();
        } catch (StoreException | CompletionException e) {
            StoreException error = GrpcErrors.fromGrpc(e);
            if (error.code() != ErrorCode.QUOTA_EXCEEDED && !error.details().containsKey(RecordFeed.FULL_VIEW)) {
                throw e;
            }
            refusedNanos = refusal == null ? System.nanoTime() : refusedNanos;
            refusal = error;
        }
        services.forEach(service -> waiting.computeIfPresent(service, this::unwritten));
    }

    private @Nullable Map<InstanceKey, Instance> unwritten(String service, Map<InstanceKey, Instance> instances) {
        ServiceSnapshot copy =
                view.copies(fence.id().namespace(), fence.id().region()).get(service);
        if (copy == null) {
            return instances;
        }
        instances.keySet().removeIf(key -> copy.find(key) != null);
        return instances.isEmpty() ? null : instances;
    }

    private void trim() {
        int room = MAX_WAITING;
        for (Iterator<Map<InstanceKey, Instance>> services = waiting.values().iterator(); services.hasNext(); ) {
            Map<InstanceKey, Instance> instances = services.next();
            int keep = Math.min(room, MAX_WAITING_PER_SERVICE);
            dropped |= keep == 0 || instances.size() > keep;
            if (keep == 0) {
                services.remove();
            } else {
                instances.keySet().stream().skip(keep).toList().forEach(instances::remove);
                room -= Math.max(1, instances.size());
            }
        }
    }

    /** Returns why the copy is incomplete; empty if it is complete. Throws that error once it is time for a new stream. */
    String problem() {
        if (refusal != null && System.nanoTime() - refusedNanos > RETRY_NANOS) {
            throw refusal;
        }
        return refusal == null ? "" : String.valueOf(refusal.getMessage());
    }
}
