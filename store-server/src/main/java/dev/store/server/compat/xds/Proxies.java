package dev.store.server.compat.xds;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.compat.xds.ResourceName.Place;
import dev.store.server.core.records.ChangeFanOut;
import dev.store.server.core.records.KnownServices;
import dev.store.server.core.traffic.TrafficPolicies;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The registry of this member's xDS clients, indexed by the services that they subscribe to. The thread that updates
 * the views only records what has changed. Another thread notifies the affected subscribers, and no others.
 */
final class Proxies implements KnownServices.Changes, TrafficPolicies.Listener {
    /** A generous estimate of the memory for one subscription. */
    static final int RESOURCE_BYTES = 200;

    /**
     * A subscriber. It is called on a shared thread when something that it subscribes to may have changed, and must not
     * block.
     */
    interface Follower {
        void changed();
    }

    private final Outline outline;
    private final ChangeFanOut<Place, Follower> followers;
    private final Set<ProxyStream<?, ?>> all = ConcurrentHashMap.newKeySet();

    /** The changed services whose traffic policy is among the changes. */
    private final Set<Place> changedPolicies = ConcurrentHashMap.newKeySet();

    private final AtomicLong resources = new AtomicLong();
    private final long most;

    /**
     * Creates the registry.
     *
     * @param executor runs the pumps of the streams
     */
    Proxies(Outline outline, Executor executor) {
        this(outline, executor, Runtime.getRuntime().maxMemory() / 10 / RESOURCE_BYTES);
    }

    /**
     * Creates the registry with a limit.
     *
     * @param most the maximum number of subscriptions of all clients together
     */
    Proxies(Outline outline, Executor executor, long most) {
        this.outline = outline;
        this.followers = new ChangeFanOut<>(executor, this::dispatch, this::dispatchAll);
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

    /** Records a change of something other than a policy. */
    void changed(Place place) {
        note(place, false);
    }

    private void note(Place place, boolean steered) {
        if (!all.isEmpty()) {
            if (steered) {
                changedPolicies.add(place);
            }
            followers.changed(place);
        }
    }

    @Override
    public void replaced() {
        if (!all.isEmpty()) {
            followers.allChanged();
        }
    }

    private void dispatchAll() {
        outline.replaced();
        all.forEach(ProxyStream::allChanged);
    }

    private void dispatch(Place place) {
        boolean policyChanged = changedPolicies.remove(place);
        followers.subscribers(place).forEach(Follower::changed);
        if (outline.changed(place, policyChanged)) {
            followers.subscribers(new Place(place.namespace(), "")).forEach(Follower::changed);
        }
    }

    void add(ProxyStream<?, ?> stream) {
        all.add(stream);
    }

    void remove(ProxyStream<?, ?> stream) {
        all.remove(stream);
    }

    void follow(Place place, Follower follower) {
        followers.subscribe(place, follower, () -> {
            if (place.service().isEmpty()) {
                outline.follow(place.namespace());
            }
        });
    }

    void leave(Place place, Follower follower) {
        followers.unsubscribe(place, follower, () -> {
            if (place.service().isEmpty()) {
                outline.leave(place.namespace());
            }
        });
    }

    /** Whether any client subscribes to the service. */
    boolean isFollowed(Place place) {
        return !followers.subscribers(place).isEmpty();
    }

    /** Adds to the number of subscriptions, or subtracts from it; fails if the total would exceed the limit. */
    void count(int more) {
        if (resources.addAndGet(more) > most && more > 0) {
            resources.addAndGet(-more);
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "xDS resource subscriptions on this member: more than " + most
                            + " (expected: at most that many; spread the clients over more members, or"
                            + " raise -Xmx)");
        }
    }

    /** The number of subscriptions of all clients together. */
    long resources() {
        return resources.get();
    }

    Set<ProxyStream<?, ?>> all() {
        return all;
    }
}
