package dev.store.cli.programs;

import dev.store.api.discovery.ServiceInstance;
import dev.store.api.discovery.ServiceListener;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.error.StoreException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The subscription to a service. The watch only tells when to resolve the service again, so that the server selects the
 * instances, by the same rules as for {@code store service resolve}.
 */
final class ServiceFeed extends Feed implements ServiceListener {
    private final String service;
    private @Nullable ServiceWatch watch;

    /** The revision of the last update. */
    private volatile long revision;

    // Only touched by the updater's thread.
    private final Map<String, List<ServiceInstance>> byTag = new HashMap<>();
    private long resolvedAt;

    ServiceFeed(Inputs inputs, String service) {
        super(inputs, "service " + service);
        this.service = service;
    }

    @Override
    void start() {
        watch = inputs.client().services().watch(service, this);
    }

    /** The instances that should get traffic, sorted by node and id. The empty tag matches all of them. */
    List<ServiceInstance> instances(String tag) {
        long wanted = revision;
        if (wanted != resolvedAt) {
            byTag.clear();
            resolvedAt = wanted;
        }
        return byTag.computeIfAbsent(tag, missing -> {
            ServiceQuery query = ServiceQuery.of(service).atLeast(wanted);
            return join(inputs.client().services().resolve(tag.isEmpty() ? query : query.tag(tag))).instances().stream()
                    .sorted(Comparator.comparing(ServiceInstance::node).thenComparing(ServiceInstance::id))
                    .toList();
        });
    }

    @Override
    public void onUpdate(Update update) {
        revision = update.state().revision();
        delivered();
    }

    @Override
    public void onInterrupted(StoreException cause) {
        interrupted(cause);
    }

    @Override
    public void onEnded(StoreException cause) {
        failed(cause);
    }

    @Override
    public void close() {
        Objects.requireNonNull(watch).close();
    }
}
