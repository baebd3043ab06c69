package dev.store.server.compat.xds.sidecar;

import dev.store.api.v1.TrafficVersion;
import dev.store.server.compat.xds.resource.RateLimitFilters;
import dev.store.server.compat.xds.resource.ResourceKind;
import dev.store.server.compat.xds.resource.ResourceName;
import dev.store.server.compat.xds.resource.ResourceName.ServiceKey;
import dev.store.server.compat.xds.resource.VersionedResource;
import dev.store.server.compat.xds.resource.XdsResourceCache;
import dev.store.server.core.canary.CanaryCandidate;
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
    private final PolicyIsolation isolation = new PolicyIsolation();

    private @Nullable Planned planned;
    private @Nullable Planned sent;
    private String sentNonce = "";
    private String acceptedVersion = "";
    private String rejectedVersion = "";
    private String reason = "";
    private long rejectedAtMs;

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
            OutboundPlan plan = new OutboundPlan(scope, resources.outline(), client, isReadable, isolation::choose);
            VersionedResource routes = plan.routes(resources);
            // A table that the proxy has already accepted or rejected is not sent again, so that result is applied
            // here.
            boolean tryAnother = routes.version().equals(acceptedVersion)
                    ? isolation.accepted(plan.policies())
                    : routes.version().equals(rejectedVersion)
                            && isolation.rejected(plan.policies(), reason, rejectedAtMs);
            if (!tryAnother) {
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
        acceptedVersion = version;
    }

    @Override
    public void sentRoutes(String name, String nonce) {
        sent = planned;
        sentNonce = nonce;
    }

    @Override
    public boolean onAckOrNack(String nonce, @Nullable String error, long atMs) {
        Planned table = sent;
        if (table == null || !nonce.equals(sentNonce)) {
            return false;
        }
        sent = null;
        if (error == null) {
            acceptedVersion = table.routes.version();
            rejectedVersion = "";
            return isolation.accepted(table.policies);
        }
        rejectedVersion = table.routes.version();
        reason = error;
        rejectedAtMs = atMs;
        return isolation.rejected(table.policies, error, atMs);
    }

    @Override
    public Stream<Rejection> rejections() {
        return isolation.rejections();
    }
}
