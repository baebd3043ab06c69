package dev.store.server.mesh.xds.sidecar;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.mesh.xds.resource.RateLimitFilters;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The outbound xDS resources of one proxy: its listener, clusters, rate limits and route table. Not thread-safe: only
 * the serial task (pump) of the proxy's stream uses it.
 */
public final class OutboundResources implements ProxyResources {
    /**
     * The part of an {@link OutboundPlan} that is kept. Keeping the whole plan with its routes would take much memory
     * for each proxy.
     *
     * @param filters by name
     */
    private record Planned(
            Map<ServiceKey, TrafficVersion> policies,
            Set<String> clusters,
            VersionedResource routes,
            Map<String, VersionedResource> filters) {}

    private final SidecarScope scope;
    private final XdsResourceCache resources;
    private final CanaryCandidate client;
    private final Predicate<ResourceName> isReadable;
    private final RouteTableAcks acks = new RouteTableAcks();

    private @Nullable Planned planned;

    public OutboundResources(
            SidecarScope scope,
            XdsResourceCache resources,
            CanaryCandidate client,
            Predicate<ResourceName> isReadable) {
        this.scope = scope;
        this.resources = resources;
        this.client = client;
        this.isReadable = isReadable;
    }

    @Override
    public Set<String> namespaces() {
        return scope.namespaces();
    }

    @Override
    public void invalidate() {
        planned = null;
    }

    @Override
    public Set<String> listeners() {
        return Set.of(SidecarScope.OUTBOUND);
    }

    @Override
    public boolean owns(ResourceKind kind, String name) {
        return kind == ResourceKind.FILTER ? RateLimitFilters.NAMES.contains(name) : name.equals(SidecarScope.OUTBOUND);
    }

    @Override
    public Set<String> clusters() {
        return planned().clusters;
    }

    @Override
    public @Nullable VersionedResource resource(ResourceKind kind, String name) {
        if (!owns(kind, name)) {
            return null;
        }
        if (kind == ResourceKind.LISTENER) {
            return resources.shared(kind, name, scope, () -> OutboundListenerBuilder.listener(scope));
        }
        return kind == ResourceKind.ROUTES
                ? planned().routes
                : planned().filters.get(name);
    }

    @Override
    public boolean uses(ServiceKey service) {
        // Without a plan, the service may be part of the next one.
        return planned == null ? namespaces().contains(service.namespace()) : planned.policies.containsKey(service);
    }

    private Planned planned() {
        Planned next = planned;
        while (next == null) {
            OutboundPlan plan = new OutboundPlan(scope, resources.outline(), client, isReadable, acks::choose);
            VersionedResource routes = plan.routes(resources);
            if (!acks.replayReply(routes.version(), plan.policies())) {
                Map<String, VersionedResource> filters = new HashMap<>();
                RateLimitFilters.NAMES.forEach(name -> filters.put(name, plan.filter(name, resources)));
                next = new Planned(plan.policies(), plan.clusters(), routes, filters);
            }
        }
        planned = next;
        return next;
    }

    @Override
    public void restoreRoutes(String name, String version) {
        acks.restore(version);
    }

    @Override
    public void sentRoutes(String name, String nonce) {
        if (planned == null) {
            acks.sentOutdated();
        } else {
            acks.sent(nonce, planned.routes.version(), planned.policies);
        }
    }

    @Override
    public boolean onAckOrNack(String nonce, @Nullable String error, long atMs) {
        return acks.onAckOrNack(nonce, error, atMs);
    }

    @Override
    public Stream<Rejection> rejections() {
        return acks.rejections();
    }
}
