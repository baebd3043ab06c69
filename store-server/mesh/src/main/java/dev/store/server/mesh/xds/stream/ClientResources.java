package dev.store.server.mesh.xds.stream;

import dev.store.api.Limits;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.GatewayVersion;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.XdsClient;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.kernel.auth.ReadFilter;
import dev.store.server.mesh.gateway.GatewayCertificates;
import dev.store.server.mesh.gateway.GatewayParser;
import dev.store.server.mesh.xds.bootstrap.MetricsListener;
import dev.store.server.mesh.xds.gateway.GatewayObstacles;
import dev.store.server.mesh.xds.gateway.GatewayResources;
import dev.store.server.mesh.xds.resource.ClientWarnings;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import dev.store.server.mesh.xds.sidecar.Rejection;
import dev.store.server.mesh.xds.sidecar.SidecarResources;
import dev.store.server.mesh.xds.sidecar.SidecarScope;
import dev.store.server.mesh.xds.telemetry.ProxyTelemetry;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.Node;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The resources as one xDS client sees them, given its node identity, its permissions and the canary releases that select it. */
final class ClientResources {
    private final Caller caller;
    private final XdsContext context;
    private final ReadFilter filter;
    private final NodeInfo nodeInfo;
    private final CanaryCandidate client;
    private final String gateway;
    private final boolean reconnected;
    private final @Nullable ProxyResources proxy;
    private final @Nullable ProxyTelemetry telemetry;

    /**
     * Creates the view of one client.
     *
     * @param node the identity that the client sent with its first request
     * @param reconnected whether that request named a revision from an earlier stream
     */
    ClientResources(Node node, Caller caller, XdsContext context, ReadFilter filter, boolean reconnected) {
        this.reconnected = reconnected;
        this.caller = caller;
        this.context = context;
        this.filter = filter;
        this.gateway = NodeInfo.metadataString(node, NodeInfo.GATEWAY);
        String namespace = caller.in(NodeInfo.metadataString(node, "namespace")).namespace();
        client = NodeInfo.instance(node, caller.address());
        nodeInfo = NodeInfo.of(node, namespace, context.secrets().has(caller));
        proxy = nodeInfo.isProxy() ? proxy(node) : null;
        telemetry = nodeInfo.isProxy() ? new ProxyTelemetry(node, namespace, context.resources()) : null;
    }

    /** Describes the client by what it sent with its first request. */
    XdsClient.Builder identity(Node node) {
        XdsClient.Builder identity = NodeInfo.describe(node, nodeInfo.namespace()).toBuilder()
                .setAddress(caller.address())
                .setPrincipal(caller.principal());
        if (telemetry != null) {
            telemetry.describe(identity);
        }
        return identity;
    }

    private ProxyResources proxy(Node node) {
        if (!gateway.isEmpty()) {
            return new GatewayResources(
                    () -> gateway(gateway), nodeInfo, context.resources(), client, this::isReadable);
        }
        return SidecarResources.of(
                node,
                SidecarScope.of(node, nodeInfo, caller),
                context.resources(),
                client,
                this::isReadable,
                context.secrets());
    }

    private @Nullable GatewayVersion gateway(String name) {
        GatewayVersion version = context.gateways().versionFor(client, nodeInfo.namespace(), name);
        return version != null && filter.allows(GatewayParser.readPermission(nodeInfo.namespace(), name))
                ? version
                : null;
    }

    /** The reasons why the client cannot serve all of its gateway; empty if it runs none. */
    List<String> gatewayObstacles() {
        GatewayVersion version = context.gateways().versionFor(client, nodeInfo.namespace(), gateway);
        if (version == null) {
            return List.of();
        }
        if (gateway(gateway) == null && !caller.principal().equals(GatewayCertificates.identity(version.getSpec()))) {
            return List.of(GatewayObstacles.FOREIGN);
        }
        return gateway(gateway) == null
                ? List.of(
                        "may not read the gateway, so it has no listeners; grant its user read permission on the configuration entry "
                                + GatewayParser.GROUP + "/" + gateway)
                : GatewayObstacles.of(
                        version,
                        nodeInfo.namespace(),
                        secret -> context.secrets().get(secret, caller) != null,
                        this::isReadable);
    }

    NodeInfo nodeInfo() {
        return nodeInfo;
    }

    /** A proxy's certificate can be installed after it has connected. A proxy keeps a certificate that is removed. */
    private NodeInfo currentNodeInfo() {
        return nodeInfo.isProxy() && !nodeInfo.certified() && context.secrets().has(caller)
                ? nodeInfo.withCertificate()
                : nodeInfo;
    }

    /** The resources that are built for this client as a whole; null if it is a gRPC application. */
    @Nullable
    ProxyResources proxy() {
        return proxy;
    }

    /** Parses the name of a resource; null if it is invalid. */
    @Nullable
    ResourceName name(ResourceKind kind, String written) {
        if (kind == ResourceKind.SECRET) {
            return ResourceName.ofSecret(written);
        }
        if (isProxyWide(kind, written)) {
            return ResourceName.ofAll(written, nodeInfo.namespace());
        }
        return kind == ResourceKind.FILTER ? null : context.resources().name(written, nodeInfo.namespace());
    }

    private boolean isProxyWide(ResourceKind kind, String name) {
        return proxy != null
                && switch (kind) {
                    case LISTENER -> proxy.listeners().contains(name);
                    case CLUSTER -> name.startsWith(ProxyResources.STATIC_CLUSTER);
                    case FILTER, ROUTES -> proxy.owns(kind, name);
                    case SECRET, ENDPOINTS -> false;
                };
    }

    /** A resource as the client sees it now; null while it is not ready. */
    @Nullable
    VersionedResource resource(ResourceKind kind, SubscribedResource item) {
        ResourceName name = item.name();
        // A gRPC application keeps the endpoints of an earlier stream if it gets no others.
        boolean cached = reconnected && proxy == null && kind == ResourceKind.ENDPOINTS;
        if ((cached || item.sent() != null) && isDropped(name)) {
            // Calls still go there until the client has the routes of the policy that dropped the subset.
            return item.sent();
        }
        VersionedResource previous = item.sent();
        VersionedResource built = build(kind, name, previous == null ? "" : previous.version());
        return built == null || telemetry == null ? built : telemetry.addTo(kind, name, built);
    }

    private @Nullable VersionedResource build(ResourceKind kind, ResourceName name, String previousVersion) {
        if (kind == ResourceKind.CLUSTER && name.written().equals(MetricsListener.READY_CLUSTER)) {
            return context.resources()
                    .shared(
                            kind,
                            name.written(),
                            "",
                            () -> Cluster.newBuilder().setName(name.written()).build());
        }
        if (kind == ResourceKind.SECRET) {
            return proxy != null && proxy.owns(kind, name.written())
                    ? proxy.resource(kind, name.written())
                    : context.secrets().get(name.written(), caller);
        }
        if (proxy != null && name.service().isEmpty()) {
            return kind == ResourceKind.LISTENER
                    ? proxy.listener(name.written(), previousVersion)
                    : proxy.resource(kind, name.written());
        }
        return kind == ResourceKind.ROUTES
                ? context.resources().routes(name, nodeInfo, client, this::isReadable)
                : context.resources().get(kind, name, currentNodeInfo(), client, isReadable(name));
    }

    /**
     * Adds the service that the client serves, and the parts of policies that it cannot apply.
     *
     * @param ackStates the client's subscriptions
     * @param about selects the services to describe
     * @param isObsolete selects the clusters that new requests will not use, which cause no warning
     */
    void describe(
            XdsClient.Builder description,
            Collection<AckState> ackStates,
            Predicate<ResourceName> about,
            Predicate<String> isObsolete) {
        if (proxy != null) {
            description.addAllWarnings(ClientWarnings.ofRelease(nodeInfo.envoy()));
            proxy.describe(description, currentNodeInfo(), about);
            if (about.test(ResourceName.ofAll("", nodeInfo.namespace()))) {
                description.addAllWarnings(gatewayObstacles());
            }
            if (!gateway.isEmpty() && context.gateways().versionFor(client, nodeInfo.namespace(), gateway) == null) {
                description.addWarnings(
                        "has no listeners, because the gateway " + description.getGateway() + " does not exist");
            }
        }
        for (AckState ackState : ackStates) {
            ackState.subscription().items().stream()
                    .map(SubscribedResource::name)
                    .filter(about)
                    .filter(name -> ackState.kind() != ResourceKind.CLUSTER || !isObsolete.test(name.written()))
                    .forEach(name -> describeResource(description, ackState.kind(), name));
        }
        List<String> warnings = description.getWarningsList().stream()
                .distinct()
                .limit(Rejection.MAX_LISTED)
                .toList();
        description.clearWarnings().addAllWarnings(warnings);
    }

    private void describeResource(XdsClient.Builder description, ResourceKind kind, ResourceName name) {
        if (kind != ResourceKind.CLUSTER && kind != ResourceKind.LISTENER && kind != ResourceKind.ROUTES) {
            return;
        }
        TrafficPolicy policy = context.resources()
                .outline()
                .policy(new ServiceKey(name.namespace(), name.service()), client)
                .getPolicy();
        if (kind == ResourceKind.LISTENER
                && name.isServer()
                && description.getInboundCount() < Limits.XDS_INBOUND_PORTS) {
            description
                    .setServes(name.service())
                    .addInbound(name.port())
                    .addAllWarnings(ClientWarnings.ofServer(name.service(), policy, nodeInfo, isReadable(name)));
        } else if (kind == ResourceKind.CLUSTER) {
            description.addAllWarnings(ClientWarnings.ofCluster(name, policy, currentNodeInfo()));
        } else if (kind == ResourceKind.ROUTES && !nodeInfo.isProxy()) {
            description.addAllWarnings(ClientWarnings.ofGrpcRoutes(name.service(), policy));
        }
    }

    /** Whether a name refers to a subset that its policy no longer has. */
    boolean isDropped(@Nullable ResourceName name) {
        return name != null && context.resources().lacksSubset(name, client) && isReadable(name);
    }

    private boolean isReadable(ResourceName name) {
        return filter.allows(RequiredPermission.read(
                AccessKind.ACCESS_KIND_SERVICES, name.namespace(), NameRange.of(name.service())));
    }
}
