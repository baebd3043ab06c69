package dev.store.server.mesh.xds.gateway;

import dev.store.api.v1.GatewayListener;
import dev.store.api.v1.GatewaySpec;
import dev.store.api.v1.GatewayVersion;
import dev.store.api.v1.TrafficRateLimit;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.XdsClient;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.gateway.GatewayCertificates;
import dev.store.server.mesh.gateway.TokenChecks;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ProxySecrets;
import dev.store.server.mesh.xds.resource.RateLimitFilters;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import dev.store.server.mesh.xds.sidecar.Rejection;
import dev.store.server.mesh.xds.sidecar.RouteTableAcks;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resources of one proxy that runs a gateway. Not thread-safe: only the serial task (pump) of the proxy's stream
 * uses it.
 *
 * <p>The proxy has no listeners while its gateway is missing, invalid or not readable for it. If it rejects the route
 * table, only the traffic policies of the targets are substituted. The gateway itself never is, because a route without its
 * checks must not be served.
 */
public final class GatewayResources implements ProxyResources {

    /**
     * Starts the names of the resources. It is not valid in the name of a service, so a member that does not know gateways
     * ignores these names, and never replaces the routes with unchecked ones.
     */
    static final String PREFIX = ProxySecrets.GATEWAY_PREFIX;

    /** The name of the filter that verifies tokens. It fetches keys through clusters. */
    public static final String JWT_FILTER = PREFIX + "jwt";

    static final String ROUTES = PREFIX + "routes";

    private static final String SELF_SIGNED = PREFIX + GatewayCertificates.SELF_SIGNED;

    /** The part of a {@link GatewayPlan} that is kept. */
    private record Planned(
            Map<ServiceKey, TrafficVersion> policies,
            Set<String> clusters,
            VersionedResource routes,
            Map<String, SortedMap<String, TrafficRateLimit>> limits) {}

    private final Supplier<@Nullable GatewayVersion> source;
    private final NodeInfo nodeInfo;
    private final XdsResourceCache resources;
    private final CanaryCandidate client;
    private final Predicate<ResourceName> isReadable;

    private TokenChecks currentChecks = TokenChecks.of(GatewaySpec.getDefaultInstance());

    /** Also has the checks of earlier versions, whose routes the proxy uses until it has the new ones. */
    private TokenChecks servedChecks = currentChecks;

    private GatewaySpec spec = GatewaySpec.getDefaultInstance();
    private final RouteTableAcks acks = new RouteTableAcks();
    private @Nullable Planned planned;
    private @Nullable VersionedResource selfSigned;

    /** @param source the current version of the gateway; null if there is none that the proxy may read */
    public GatewayResources(
            Supplier<@Nullable GatewayVersion> source,
            NodeInfo nodeInfo,
            XdsResourceCache resources,
            CanaryCandidate client,
            Predicate<ResourceName> isReadable) {
        this.source = source;
        this.nodeInfo = nodeInfo;
        this.resources = resources;
        this.client = client;
        this.isReadable = isReadable;
    }

    /** The version of the gateway that the resources are built from; it has no listeners if there is none. */
    public GatewaySpec spec() {
        return spec;
    }

    @Override
    public void invalidate() {
        planned = null;
        GatewayVersion version = source.get();
        GatewaySpec next = version == null ? GatewaySpec.getDefaultInstance() : version.getSpec();
        if (next.equals(spec)) {
            return;
        }
        spec = next;
        // The previous version may have been at fault, and not the policies that were blamed.
        acks.clearRejection();
        currentChecks = TokenChecks.of(spec);
        servedChecks = servedChecks.followedBy(currentChecks);
    }

    @Override
    public boolean fetchesKeys() {
        return servedChecks.issuers().stream()
                .anyMatch(issuer -> !issuer.getJwksUrl().isEmpty());
    }

    @Override
    public boolean hasPreviousFilters() {
        return !servedChecks.equals(currentChecks);
    }

    @Override
    public void dropPreviousFilters() {
        servedChecks = currentChecks;
    }

    @Override
    public boolean hasRouteTable() {
        return !spec.getListenersList().stream().allMatch(GatewayListener::getRedirectToHttps);
    }

    @Override
    public void describe(XdsClient.Builder description, NodeInfo current, Predicate<ResourceName> about) {
        if (!current.envoy().isRecent()
                && about.test(ResourceName.ofAll("", current.namespace()))
                && spec.getIssuersList().stream()
                        .flatMap(issuer -> issuer.getClaimHeadersMap().keySet().stream())
                        .anyMatch(claim -> claim.contains("."))) {
            description.addWarnings("passes on no claim that has a dot in its own name; upgrade Envoy to 1.40");
        }
    }

    @Override
    public Set<String> namespaces() {
        return Stream.concat(
                        Stream.of(nodeInfo.namespace()),
                        EffectiveRoute.of(spec).stream().map(route -> route.namespace(nodeInfo.namespace())))
                .collect(Collectors.toSet());
    }

    @Override
    public Set<String> listeners() {
        return spec.getListenersList().stream()
                .map(GatewayListenerBuilder::name)
                .collect(Collectors.toSet());
    }

    @Override
    public Set<String> clusters() {
        return planned().clusters;
    }

    @Override
    public boolean owns(ResourceKind kind, String name) {
        if (kind == ResourceKind.SECRET) {
            return name.equals(SELF_SIGNED);
        }
        return kind == ResourceKind.ROUTES
                ? name.equals(ROUTES)
                : name.equals(JwtFilter.NAME)
                        || GatewayRateLimits.NAMES.contains(name)
                        || RateLimitFilters.NAMES.contains(name);
    }

    @Override
    public @Nullable VersionedResource resource(ResourceKind kind, String name) {
        GatewaySpec current = spec;
        return switch (kind) {
            case LISTENER ->
                current.getListenersList().stream()
                        .filter(listener ->
                                GatewayListenerBuilder.name(listener).equals(name))
                        .findFirst()
                        .map(listener -> resources.shared(
                                kind, name, current, () -> GatewayListenerBuilder.of(current, listener)))
                        .orElse(null);
            case CLUSTER ->
                servedChecks.issuers().stream()
                        .filter(issuer -> !issuer.getJwksUrl().isEmpty()
                                && JwtFilter.clusterName(issuer).equals(name))
                        .findFirst()
                        .map(issuer -> resources.shared(kind, name, issuer, () -> JwtFilter.cluster(issuer)))
                        .orElse(null);
            case ROUTES -> planned().routes;
            case FILTER -> filter(name);
            case SECRET -> selfSigned();
            case ENDPOINTS -> null;
        };
    }

    private VersionedResource filter(String name) {
        if (name.equals(JwtFilter.NAME)) {
            return resources.shared(
                    ResourceKind.FILTER,
                    name,
                    List.of(servedChecks, nodeInfo.envoy()),
                    () -> JwtFilter.configuration(servedChecks, nodeInfo.envoy()));
        }
        if (name.startsWith(PREFIX)) {
            return resources.shared(ResourceKind.FILTER, name, spec, () -> GatewayRateLimits.configuration(name, spec));
        }
        SortedMap<String, TrafficRateLimit> own = planned().limits.getOrDefault(name, Collections.emptySortedMap());
        return resources.shared(ResourceKind.FILTER, name, own, () -> RateLimitFilters.configuration(name, own));
    }

    /** Each stream gets a key of its own, so that no other client can obtain it. */
    private VersionedResource selfSigned() {
        if (selfSigned == null) {
            selfSigned = resources.shared(
                    ResourceKind.SECRET, SELF_SIGNED, new Object(), () -> SelfSignedCertificate.secret(SELF_SIGNED));
        }
        return selfSigned;
    }

    private Planned planned() {
        Planned next = planned;
        while (next == null) {
            GatewayPlan plan = new GatewayPlan(
                    spec,
                    nodeInfo,
                    service -> isReadable(service)
                            ? acks.choose(service, resources.outline().policy(service, client))
                            : TrafficVersion.getDefaultInstance(),
                    service -> resources.outline().hasGrpcPort(service) && isReadable(service));
            VersionedResource routes = plan.routes(resources);
            if (!acks.replayReply(routes.version(), plan.policies())) {
                next = new Planned(plan.policies(), plan.clusters(), routes, plan.limits());
            }
        }
        planned = next;
        return next;
    }

    private boolean isReadable(ServiceKey service) {
        return isReadable.test(ResourceName.ofAll("", service.namespace()).sibling(service.service()));
    }

    @Override
    public boolean uses(ServiceKey service) {
        return planned != null && planned.policies.containsKey(service);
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
