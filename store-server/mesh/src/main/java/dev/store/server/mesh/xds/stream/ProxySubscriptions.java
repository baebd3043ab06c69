package dev.store.server.mesh.xds.stream;

import dev.store.api.Limits;
import dev.store.server.mesh.xds.bootstrap.MetricsListener;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions that a member keeps on behalf of a proxy. A proxy asks for all listeners and clusters (wildcard), so the member
 * decides which ones it gets, and follows the namespaces that affect them. Only the serial task (pump) of the proxy's stream uses it.
 */
final class ProxySubscriptions {
    /**
     * How long a cluster outlives its last route. Envoy chooses a request's route at once, but looks up the cluster only after the filters,
     * and again for each retry. A request that waits for its body, an issuer's keys or a delay gets 503 if the cluster is gone by then.
     */
    static final Duration GRACE_PERIOD = Duration.ofMinutes(1);

    private final AdsStream<?, ?> stream;
    private final ProxyResources proxy;
    private final Map<ResourceKind, AckState> ackStates;
    private final XdsClientRegistry registry;
    private final XdsClientRegistry.Subscriber subscriber;
    private final JwtFilterPacing pacing;

    /** The clusters that the newest routes and listeners do not lead to. */
    private final Set<String> obsolete = new HashSet<>();

    /** When the proxy accepted routes and listeners without a cluster. The keys are a subset of {@link #obsolete}. */
    private final Map<String, Long> unusedSinceNanos = new HashMap<>();

    /** When an update of filters was last in flight. Previous issuers stay for the grace period after this time. */
    private long filtersChangedNanos;

    private Set<String> namespaces = Set.of();

    ProxySubscriptions(
            AdsStream<?, ?> stream,
            ProxyResources proxy,
            Map<ResourceKind, AckState> ackStates,
            XdsClientRegistry registry) {
        this.stream = stream;
        this.proxy = proxy;
        this.ackStates = ackStates;
        this.registry = registry;
        this.subscriber = stream::namespaceChanged;
        this.pacing = new JwtFilterPacing(proxy);
    }

    ProxyResources resources() {
        return proxy;
    }

    /** Subscribes to the changes that affect the proxy. Must be called before its resources are planned. */
    void followNamespaces() {
        // A gateway can change its namespaces before the first subscription exists.
        while (!namespaces.equals(proxy.namespaces())) {
            Set<String> before = namespaces;
            namespaces = Set.copyOf(proxy.namespaces());
            namespaces.stream()
                    .filter(name -> !before.contains(name))
                    .forEach(name -> registry.subscribe(new ServiceKey(name, ""), subscriber));
            before.stream().filter(name -> !namespaces.contains(name)).forEach(this::unfollow);
            proxy.invalidate();
        }
    }

    private void unfollow(String namespace) {
        registry.unsubscribe(new ServiceKey(namespace, ""), subscriber);
    }

    /** Plans the proxy's resources again, because services, policies or permissions may have changed. */
    void replan() {
        proxy.invalidate();
        followNamespaces();
        subscribeToWanted();
        // Mark the resources as changed now. Their own notification may come only in the next run of the pump, when the
        // old
        // clusters would already be gone.
        for (AckState ackState : ackStates.values()) {
            XdsSubscription subscription = ackState.subscription();
            switch (ackState.kind()) {
                case LISTENER, FILTER, ROUTES -> subscription.allChanged();
                case CLUSTER ->
                    subscription.items().stream()
                            .filter(SubscribedResource::isProxyWide)
                            .forEach(subscription::changed);
                case SECRET, ENDPOINTS -> {}
            }
        }
    }

    /** Subscribes to the listeners and clusters that the proxy should have now. */
    void subscribeToWanted() {
        AckState clusters = wildcard(ResourceKind.CLUSTER);
        if (clusters != null) {
            Set<String> wanted = proxy.clusters();
            AckState endpoints = ackStates.get(ResourceKind.ENDPOINTS);
            if (endpoints != null && obsolete.stream().anyMatch(wanted::contains)) {
                // A subset that returns has stale resources. Its own notification may come after the routes to it.
                clusters.subscription().allChanged();
                endpoints.subscription().allChanged();
            }
            obsolete.clear();
            obsolete.addAll(clusters.subscription().names());
            obsolete.removeAll(wanted);
            obsolete.remove(MetricsListener.READY_CLUSTER);
            unusedSinceNanos.keySet().retainAll(obsolete);
            wanted.forEach(name -> stream.subscribe(clusters, name));
        }
        AckState listeners = wildcard(ResourceKind.LISTENER);
        if (listeners != null) {
            Set<String> wanted = proxy.listeners();
            List.copyOf(listeners.subscription().names()).stream()
                    .filter(name -> !wanted.contains(name))
                    .forEach(name -> remove(listeners, name));
            wanted.forEach(name -> stream.subscribe(listeners, name));
        }
    }

    private @Nullable AckState wildcard(ResourceKind kind) {
        AckState ackState = ackStates.get(kind);
        return ackState != null && ackState.isWildcard() ? ackState : null;
    }

    /** Records that the proxy has a resource from an earlier stream, which must be removed if it is no longer wanted. */
    void restore(AckState ackState, String name) {
        XdsSubscription subscription = ackState.subscription();
        if (!ackState.isWildcard() || subscription.names().contains(name)) {
            return;
        }
        if (ackState.kind() == ResourceKind.LISTENER) {
            subscription.retryRemoval(List.of(name));
            return;
        }
        stream.subscribe(ackState, name);
        if (subscription.names().contains(name) && !name.equals(MetricsListener.READY_CLUSTER)) {
            obsolete.add(name);
        }
    }

    /** Whether the updates of a resource type must wait for a later tick. */
    boolean holds(ResourceKind kind, long nowNanos) {
        boolean held = pacing.holds(kind, ackStates.get(ResourceKind.FILTER), nowNanos);
        if (held) {
            registry.wakeAtNextTick(stream);
        }
        return held;
    }

    /** Removes what only older routes needed, updates the proxy's readiness, and returns whether there is more to send. */
    boolean removeObsolete(UpdateOrder order, long nowNanos) {
        AckState filters = ackStates.get(ResourceKind.FILTER);
        if (filters != null && !filters.isSettled()) {
            filtersChangedNanos = nowNanos;
        }
        AckState clusters = ackStates.get(ResourceKind.CLUSTER);
        if (clusters == null || !order.hasNewestRoutes()) {
            return false;
        }
        boolean changed = updateReadiness(clusters);
        if (obsolete.isEmpty() && !proxy.hasPreviousFilters()) {
            return changed;
        }
        registry.wakeAtNextTick(stream);
        long graceNanos = gracePeriod(clusters).toNanos();
        for (String name : List.copyOf(obsolete)) {
            if (nowNanos - unusedSinceNanos.computeIfAbsent(name, key -> nowNanos) >= graceNanos) {
                remove(clusters, name);
                obsolete.remove(name);
                unusedSinceNanos.remove(name);
                changed = true;
            }
        }
        if (filters != null && proxy.hasPreviousFilters() && nowNanos - filtersChangedNanos >= graceNanos) {
            proxy.dropPreviousFilters();
            filters.subscription().allChanged();
            return true;
        }
        return changed;
    }

    /** Unused resources must not exhaust a limit, or prolong a rejection that their removal would end. */
    private Duration gracePeriod(AckState clusters) {
        boolean urgent = clusters.subscription().size() > Limits.XDS_RESOURCES / 2
                || registry.isNearlyFull()
                || ackStates.values().stream()
                        .flatMap(AckState::rejections)
                        .findAny()
                        .isPresent();
        return urgent ? Duration.ZERO : GRACE_PERIOD;
    }

    /** Whether this is the name of a cluster that new requests will not use. */
    boolean isObsolete(String name) {
        return obsolete.contains(name);
    }

    /**
     * Adds or removes {@link MetricsListener#READY_CLUSTER}, and returns whether it did. A proxy that rejects a later update stays ready,
     * because it keeps serving, and because all proxies would otherwise fail their checks together.
     */
    private boolean updateReadiness(AckState clusters) {
        if (stream.status().description().getMetrics().isEmpty() || !clusters.isWildcard()) {
            return false;
        }
        boolean wasReady = clusters.subscription().names().contains(MetricsListener.READY_CLUSTER);
        boolean ready = !proxy.listeners().isEmpty() && (wasReady || hasAcceptedListeners());
        if (ready) {
            stream.subscribe(clusters, MetricsListener.READY_CLUSTER);
        } else if (wasReady) {
            remove(clusters, MetricsListener.READY_CLUSTER);
        }
        return ready != wasReady;
    }

    private boolean hasAcceptedListeners() {
        AckState listeners = ackStates.get(ResourceKind.LISTENER);
        AckState routes = ackStates.get(ResourceKind.ROUTES);
        return listeners != null
                && listeners.rejections().findAny().isEmpty()
                && (!proxy.hasRouteTable()
                        || (routes != null && routes.subscription().size() > 0))
                && ackStates.values().stream().allMatch(AckState::isSettled);
    }

    private void remove(AckState ackState, String name) {
        if (ackState.subscription().namedBesideWildcard().contains(name) || !ackState.isWildcard()) {
            return;
        }
        SubscribedResource gone = stream.unsubscribe(ackState, name);
        if (gone != null) {
            ackState.subscription().reportRemoval(gone);
        }
    }

    void release() {
        namespaces.forEach(this::unfollow);
    }
}
