package dev.store.server.compat.xds;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.compat.xds.ResourceName.Place;
import dev.store.server.core.grpc.SerialTask;
import dev.store.server.core.records.KnownServices;
import dev.store.server.core.traffic.TrafficPolicies;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * All clients of this member, by what they follow. The thread of the views only notes what has changed; who is to be told is found
 * on another one, and whom nothing of it concerns does not hear of it.
 */
final class Proxies implements KnownServices.Changes, TrafficPolicies.Listener {
    /** What one followed resource takes, and some more. */
    static final int RESOURCE_BYTES = 200;

    /** Is told, on a thread that others need too, that something may have changed which it follows. */
    interface Follower {
        void changed();
    }

    private final Outline outline;
    private final SerialTask notifier;
    private final Map<Place, Set<Follower>> followers = new ConcurrentHashMap<>();
    private final Set<ProxyStream<?, ?>> all = ConcurrentHashMap.newKeySet();

    /** What has changed, and whether its policy has. */
    private final Map<Place, Boolean> changed = new ConcurrentHashMap<>();

    private final AtomicLong resources = new AtomicLong();
    private final long most;
    private volatile boolean allChanged;

    /** @param executor runs turns of streams */
    Proxies(Outline outline, Executor executor) {
        this(outline, executor, Runtime.getRuntime().maxMemory() / 10 / RESOURCE_BYTES);
    }

    /** @param most how many resources all clients may follow together */
    Proxies(Outline outline, Executor executor, long most) {
        this.outline = outline;
        this.notifier = new SerialTask(executor, this::tell);
        this.most = most;
    }

    @Override
    public void changed(String namespace, Set<String> services) {
        services.forEach(service -> changed(new Place(namespace, service)));
    }

    @Override
    public void changed(String namespace, String service) {
        note(new Place(namespace, service), true);
    }

    /** Something other than a policy has changed there. */
    void changed(Place place) {
        note(place, false);
    }

    private void note(Place place, boolean steered) {
        if (!all.isEmpty()) {
            changed.merge(place, steered, Boolean::logicalOr);
            notifier.schedule();
        }
    }

    @Override
    public void replaced() {
        if (!all.isEmpty()) {
            allChanged = true;
            notifier.schedule();
        }
    }

    private void tell() {
        if (allChanged) {
            allChanged = false;
            outline.replaced();
            all.forEach(ProxyStream::allChanged);
        }
        for (Place place : List.copyOf(changed.keySet())) {
            // Before telling, so that what changes afterwards is told again.
            boolean steered = Boolean.TRUE.equals(changed.remove(place));
            followers.getOrDefault(place, Set.of()).forEach(Follower::changed);
            if (outline.changed(place, steered)) {
                followers
                        .getOrDefault(new Place(place.namespace(), ""), Set.of())
                        .forEach(Follower::changed);
            }
        }
    }

    void add(ProxyStream<?, ?> stream) {
        all.add(stream);
    }

    void remove(ProxyStream<?, ?> stream) {
        all.remove(stream);
    }

    void follow(Place place, Follower follower) {
        followers.compute(place, (key, present) -> {
            if (present == null && place.service().isEmpty()) {
                outline.follow(place.namespace());
            }
            Set<Follower> set = present == null ? ConcurrentHashMap.newKeySet(1) : present;
            set.add(follower);
            return set;
        });
    }

    void leave(Place place, Follower follower) {
        followers.computeIfPresent(place, (key, set) -> {
            set.remove(follower);
            if (set.isEmpty() && place.service().isEmpty()) {
                outline.leave(place.namespace());
            }
            return set.isEmpty() ? null : set;
        });
    }

    /** Whether any client follows something there. */
    boolean isFollowed(Place place) {
        return followers.containsKey(place);
    }

    /** Counts resources that a client follows, or does no more; fails if all clients together would follow too many. */
    void count(int more) {
        if (resources.addAndGet(more) > most && more > 0) {
            resources.addAndGet(-more);
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "resources that clients of xDS follow: more than " + most
                            + " (expected: fewer on this member, or a larger -Xmx)");
        }
    }

    /** How many resources all clients follow together. */
    long resources() {
        return resources.get();
    }

    Set<ProxyStream<?, ?>> all() {
        return all;
    }
}
