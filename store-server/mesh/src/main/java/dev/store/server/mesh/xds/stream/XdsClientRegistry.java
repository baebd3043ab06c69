package dev.store.server.mesh.xds.stream;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.server.discovery.directory.ServiceDirectory;
import dev.store.server.kernel.records.ChangeFanOut;
import dev.store.server.mesh.policy.TrafficPolicies;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.ServiceOutline;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The registry of this member's xDS clients, indexed by the services that they subscribe to. The thread that updates
 * the in-memory services and policies only records what has changed. Another thread notifies the affected subscribers,
 * and no others.
 */
public final class XdsClientRegistry implements ServiceDirectory.ChangeListener, TrafficPolicies.Listener {
    /** A generous estimate of the memory for one subscription. */
    static final int RESOURCE_BYTES = 200;

    /**
     * A subscriber. It is called on a shared thread when something that it subscribes to may have changed, and must not
     * block.
     */
    interface Subscriber {
        void changed();
    }

    private final ServiceOutline outline;
    private final ChangeFanOut<ServiceKey, Subscriber> subscribers;
    private final Set<AdsStream<?, ?>> all = ConcurrentHashMap.newKeySet();

    /** The streams that wait for time to pass. */
    private final Set<AdsStream<?, ?>> awaitingTick = ConcurrentHashMap.newKeySet();

    /** The changed services whose traffic policy is among the changes. */
    private final Set<ServiceKey> changedPolicies = ConcurrentHashMap.newKeySet();

    private final AtomicLong resources = new AtomicLong();
    private final long maxSubscriptions;

    /**
     * Creates the registry.
     *
     * @param executor runs the pumps of the streams
     */
    public XdsClientRegistry(ServiceOutline outline, Executor executor) {
        this(outline, executor, Runtime.getRuntime().maxMemory() / 10 / RESOURCE_BYTES);
    }

    /**
     * Creates the registry with a limit.
     *
     * @param maxSubscriptions the maximum number of subscriptions of all clients together
     */
    XdsClientRegistry(ServiceOutline outline, Executor executor, long maxSubscriptions) {
        this.outline = outline;
        this.subscribers = new ChangeFanOut<>(executor, this::dispatch, this::dispatchAll);
        this.maxSubscriptions = maxSubscriptions;
    }

    @Override
    public void changed(String namespace, Set<String> services) {
        services.forEach(service -> changed(new ServiceKey(namespace, service)));
    }

    @Override
    public void changed(String namespace, String service) {
        recordChange(new ServiceKey(namespace, service), true);
    }

    /** Records a change of something other than a policy. */
    public void changed(ServiceKey serviceKey) {
        recordChange(serviceKey, false);
    }

    private void recordChange(ServiceKey serviceKey, boolean policyChanged) {
        if (!all.isEmpty()) {
            if (policyChanged) {
                changedPolicies.add(serviceKey);
            }
            subscribers.changed(serviceKey);
        }
    }

    @Override
    public void replaced() {
        if (!all.isEmpty()) {
            subscribers.allChanged();
        }
    }

    /** Completes once the streams have been told of every change that the views showed before this call. */
    public CompletableFuture<Void> flush() {
        return subscribers.flush();
    }

    private void dispatchAll() {
        outline.replaced();
        all.forEach(AdsStream::allChanged);
    }

    private void dispatch(ServiceKey serviceKey) {
        boolean policyChanged = changedPolicies.remove(serviceKey);
        subscribers.subscribers(serviceKey).forEach(Subscriber::changed);
        if (outline.changed(serviceKey, policyChanged)) {
            subscribers.subscribers(new ServiceKey(serviceKey.namespace(), "")).forEach(Subscriber::changed);
        }
    }

    void wakeAtNextTick(AdsStream<?, ?> stream) {
        awaitingTick.add(stream);
    }

    /** Wakes the streams that wait for time to pass. A timer calls it. */
    public void tick() {
        for (AdsStream<?, ?> stream : List.copyOf(awaitingTick)) {
            awaitingTick.remove(stream);
            stream.wake();
        }
    }

    void add(AdsStream<?, ?> stream) {
        all.add(stream);
    }

    void remove(AdsStream<?, ?> stream) {
        all.remove(stream);
    }

    void subscribe(ServiceKey serviceKey, Subscriber subscriber) {
        subscribers.subscribe(serviceKey, subscriber, () -> {
            if (serviceKey.service().isEmpty()) {
                outline.track(serviceKey.namespace());
            }
        });
    }

    void unsubscribe(ServiceKey serviceKey, Subscriber subscriber) {
        subscribers.unsubscribe(serviceKey, subscriber, () -> {
            if (serviceKey.service().isEmpty()) {
                outline.untrack(serviceKey.namespace());
            }
        });
    }

    /** Whether any client subscribes to the service. */
    public boolean hasSubscribers(ServiceKey serviceKey) {
        return !subscribers.subscribers(serviceKey).isEmpty();
    }

    /** Adds to the number of subscriptions, or subtracts from it; fails if the total would exceed the limit. */
    void count(int more) {
        if (resources.addAndGet(more) > maxSubscriptions && more > 0) {
            resources.addAndGet(-more);
            throw new StoreException(
                    ErrorCode.OVERLOADED,
                    "xDS resource subscriptions on this member: more than " + maxSubscriptions
                            + " (expected: at most that many; spread the clients over more members, or"
                            + " raise -Xmx)");
        }
    }

    /** Whether the subscriptions of all clients use more than 90 % of their limit. */
    boolean isNearlyFull() {
        return resources.get() > maxSubscriptions * 0.9;
    }

    /** The number of subscriptions of all clients together. */
    public long resources() {
        return resources.get();
    }

    public Set<AdsStream<?, ?>> all() {
        return all;
    }
}
