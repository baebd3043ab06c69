package dev.store.server.mesh.xds.sidecar;

import com.google.protobuf.Any;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficRules;
import dev.store.api.v1.XdsClient;
import dev.store.server.configuration.model.CanaryCandidate;
import dev.store.server.mesh.policy.CallerRules;
import dev.store.server.mesh.policy.ResolvedPolicy;
import dev.store.server.mesh.xds.bootstrap.SidecarPorts;
import dev.store.server.mesh.xds.bootstrap.SidecarPorts.Inbound;
import dev.store.server.mesh.xds.bootstrap.SidecarPorts.Protocol;
import dev.store.server.mesh.xds.bootstrap.SidecarPorts.Tcp;
import dev.store.server.mesh.xds.resource.ClientWarnings;
import dev.store.server.mesh.xds.resource.ClusterBuilder;
import dev.store.server.mesh.xds.resource.NodeInfo;
import dev.store.server.mesh.xds.resource.ProxySecrets;
import dev.store.server.mesh.xds.resource.RbacBuilder;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.RouteBuilder;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.resource.XdsResourceCache;
import dev.store.server.mesh.xds.v3.Node;
import dev.store.server.mesh.xds.v3.TypedExtensionConfig;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The xDS resources of a proxy with inbound or TCP ports: those ports' listeners and clusters, and the {@link OutboundResources} of any
 * proxy.
 *
 * <p>The inbound side is always built from the current policy. It is independent of the outbound route table, so the substitutes that
 * {@link PolicyIsolation} puts into that table never weaken authorization.
 */
public final class SidecarResources implements ProxyResources {
    /** Where a TCP port leads: the weights of its clusters by name, and the rules of its route. */
    private record TcpRoute(Map<String, Integer> clusters, TrafficRules rules) {}

    private final OutboundResources outbound;
    private final SidecarScope scope;
    private final SidecarPorts ports;
    private final XdsResourceCache resources;
    private final CanaryCandidate client;
    private final Predicate<ResourceName> isReadable;
    private final ProxySecrets secrets;
    private final ResourceName served;
    private final Map<String, Inbound> inbound = new LinkedHashMap<>();
    private final Map<String, Inbound> inboundRoutes = new HashMap<>();
    private final Map<String, Tcp> tcp = new LinkedHashMap<>();
    private final Set<String> listeners;

    /** Computed once for each state of the policies, so that a listener leads only to clusters that the proxy was sent. */
    private final Map<Tcp, TcpRoute> tcpRoutes = new HashMap<>();

    private final Set<ServiceKey> tcpPolicies = new HashSet<>();

    private SidecarResources(
            SidecarScope scope,
            SidecarPorts ports,
            XdsResourceCache resources,
            CanaryCandidate client,
            Predicate<ResourceName> isReadable,
            ProxySecrets secrets) {
        this.secrets = secrets;
        this.outbound = new OutboundResources(scope, resources, client, isReadable);
        this.scope = scope;
        this.ports = ports;
        this.resources = resources;
        this.client = client;
        this.isReadable = isReadable;
        this.served = ResourceName.ofAll("", scope.nodeInfo().namespace()).sibling(ports.serves());
        ports.inbound().forEach(port -> inbound.put(SidecarListeners.name(port), port));
        ports.inbound().forEach(port -> inboundRoutes.put(SidecarListeners.routesName(port), port));
        ports.tcp().forEach(port -> tcp.put(SidecarListeners.name(port), port));
        listeners = Stream.of(outbound.listeners(), inbound.keySet(), tcp.keySet())
                .flatMap(Set::stream)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The resources of a proxy that is not a gateway. */
    public static ProxyResources of(
            Node node,
            SidecarScope scope,
            XdsResourceCache resources,
            CanaryCandidate client,
            Predicate<ResourceName> isReadable,
            ProxySecrets secrets) {
        SidecarPorts ports = SidecarPorts.of(node, scope.nodeInfo().namespace());
        return ports.isEmpty()
                ? new OutboundResources(scope, resources, client, isReadable)
                : new SidecarResources(scope, ports, resources, client, isReadable, secrets);
    }

    @Override
    public Set<String> namespaces() {
        Set<String> namespaces = new TreeSet<>(outbound.namespaces());
        tcp.values().forEach(port -> namespaces.add(port.service().namespace()));
        return namespaces;
    }

    @Override
    public void invalidate() {
        outbound.invalidate();
        tcpRoutes.clear();
        tcpPolicies.clear();
    }

    @Override
    public Set<String> listeners() {
        return listeners;
    }

    @Override
    public Set<String> clusters() {
        Set<String> clusters = new TreeSet<>(outbound.clusters());
        inbound.values().forEach(port -> clusters.add(SidecarListeners.cluster(port)));
        tcp.values().forEach(port -> clusters.addAll(tcpRoute(port).clusters.keySet()));
        return clusters;
    }

    @Override
    public boolean owns(ResourceKind kind, String name) {
        return isAuthorization(kind, name)
                || (kind == ResourceKind.ROUTES && inboundRoutes.containsKey(name))
                || outbound.owns(kind, name);
    }

    private boolean isAuthorization(ResourceKind kind, String name) {
        return kind == ResourceKind.FILTER
                && (name.equals(SidecarListeners.AUTHORIZATION) || name.equals(SidecarListeners.OBSERVATION))
                && !inbound.isEmpty();
    }

    @Override
    public @Nullable VersionedResource resource(ResourceKind kind, String name) {
        if (isAuthorization(kind, name)) {
            TrafficPolicy policy = inboundPolicy();
            return resources.shared(
                    kind,
                    name,
                    policy,
                    () -> TypedExtensionConfig.newBuilder()
                            .setName(name)
                            .setTypedConfig(
                                    name.equals(SidecarListeners.OBSERVATION)
                                            ? Any.pack(RbacBuilder.tcp(policy))
                                            : Any.pack(RbacBuilder.http(policy)))
                            .build());
        }
        return switch (kind) {
            case LISTENER -> listener(name, "");
            case ROUTES -> routes(name);
            case CLUSTER -> application(name);
            default -> outbound.resource(kind, name);
        };
    }

    private @Nullable VersionedResource routes(String name) {
        Inbound port = inboundRoutes.get(name);
        if (port == null) {
            return outbound.resource(ResourceKind.ROUTES, name);
        }
        TrafficPolicy policy = inboundPolicy();
        return resources.shared(ResourceKind.ROUTES, name, policy, () -> SidecarListeners.toApplication(port, policy));
    }

    @Override
    public VersionedResource listener(String name, String previousVersion) {
        NodeInfo nodeInfo = scope.nodeInfo();
        Inbound in = inbound.get(name);
        if (in != null) {
            String revoked = secrets.revocationsDigest();
            TrafficPolicy policy = inboundPolicy();
            if (in.protocol() == Protocol.TCP && CallerRules.isEnforced(policy)) {
                CallerHistory history = CallerHistory.of(previousVersion, CallerRules.tcpCallers(policy));
                return resources
                        .shared(
                                ResourceKind.LISTENER,
                                name,
                                List.of(in, policy.getRules(), history, nodeInfo.certified(), revoked),
                                () -> SidecarListeners.enforcedTcp(in, policy.getRules(), history, nodeInfo, revoked))
                        .withSuffixOf(history.versionSuffix());
            }
            return resources.shared(
                    ResourceKind.LISTENER,
                    name,
                    List.of(in, policy, nodeInfo.certified(), revoked),
                    () -> SidecarListeners.drainedOnRevocation(
                            in.protocol() == Protocol.TCP
                                    ? SidecarListeners.inboundTcp(in, policy, nodeInfo)
                                    : SidecarListeners.inboundHttp(in, policy, nodeInfo),
                            revoked));
        }
        Tcp out = tcp.get(name);
        if (out != null) {
            TcpRoute route = tcpRoute(out);
            return resources.shared(
                    ResourceKind.LISTENER,
                    name,
                    route,
                    () -> SidecarListeners.outboundTcp(out, route.clusters, route.rules));
        }
        return resources.shared(
                ResourceKind.LISTENER,
                name,
                List.of(scope, ports),
                () -> SidecarListeners.exclusive(OutboundListenerBuilder.listener(scope).toBuilder())
                        .build());
    }

    private @Nullable VersionedResource application(String cluster) {
        TrafficPolicy policy = inboundPolicy();
        return inbound.values().stream()
                .filter(port -> SidecarListeners.cluster(port).equals(cluster))
                .findFirst()
                .map(port -> resources.shared(
                        ResourceKind.CLUSTER,
                        cluster,
                        List.of(port, policy),
                        () -> ClusterBuilder.application(
                                cluster, port.app(), port.protocol() == Protocol.HTTP2, policy)))
                .orElse(null);
    }

    private TrafficPolicy inboundPolicy() {
        return isReadable.test(served) ? policy(served) : RbacBuilder.unreadable(policy(served));
    }

    private TrafficPolicy policy(ResourceName name) {
        return resources
                .outline()
                .policy(new ServiceKey(name.namespace(), name.service()), client)
                .getPolicy();
    }

    private TcpRoute tcpRoute(Tcp port) {
        return tcpRoutes.computeIfAbsent(port, key -> {
            ResourceName name = port.service();
            Function<String, TrafficPolicy> policyOf = service -> {
                tcpPolicies.add(new ServiceKey(name.namespace(), service));
                return isReadable.test(name.sibling(service))
                        ? policy(name.sibling(service))
                        : TrafficPolicy.getDefaultInstance();
            };
            TrafficPolicy own = policyOf.apply(name.service());
            if (!name.subset().isEmpty()) {
                return new TcpRoute(Map.of(name.written(), 1), own.getRules());
            }
            ResolvedPolicy resolved = RouteBuilder.resolve(name, own, service -> {
                TrafficPolicy other = policyOf.apply(service);
                return other.getService().isEmpty() ? null : other;
            });
            RouteBuilder routes = new RouteBuilder(name, resolved, scope.nodeInfo(), service -> false);
            Map<String, Integer> clusters = new TreeMap<>();
            routes.defaultRoute().targets().stream()
                    .filter(target -> target.getWeight() > 0)
                    .forEach(target -> clusters.merge(routes.cluster(target), target.getWeight(), Integer::sum));
            return new TcpRoute(clusters, routes.defaultRoute().action().getRules());
        });
    }

    @Override
    public void describe(XdsClient.Builder description, NodeInfo nodeInfo, Predicate<ResourceName> about) {
        if (!inbound.isEmpty() && about.test(served)) {
            TrafficPolicy policy = policy(served);
            description
                    .setServes(served.service())
                    .addAllWarnings(
                            ClientWarnings.ofServer(served.service(), policy, nodeInfo, isReadable.test(served)));
            inbound.values()
                    .forEach(port -> description.addInbound(port.listen().toString()));
            if (inbound.values().stream().anyMatch(port -> port.protocol() == Protocol.TCP)) {
                CallerRules.of(policy).stream()
                        .filter(rule ->
                                !rule.appliesToTcp() && !rule.identities().isEmpty())
                        .forEach(rule -> description.addWarnings("authorization." + rule.name() + " of "
                                + served.service() + " has methods or paths, so it allows no TCP connection"));
            }
        }
        for (Tcp port : tcp.values()) {
            if (!about.test(port.service())) {
                continue;
            }
            String prefix = "the TCP port " + port.listen() + " ";
            String service = port.service().service();
            if (!isReadable.test(port.service())) {
                description.addWarnings(
                        prefix + "leads nowhere, because the proxy may not read the service " + service);
            } else if (hasRequestRules(policy(port.service()))) {
                description.addWarnings(prefix + "applies only the targets and the idleTimeout of the route of "
                        + service + " that has no match");
            }
        }
    }

    /** Whether a policy has parts that need an HTTP request. */
    private static boolean hasRequestRules(TrafficPolicy policy) {
        Predicate<TrafficRules> perRequest =
                rules -> rules.toBuilder().clearIdleTimeoutMs().build().getSerializedSize() > 0;
        return perRequest.test(policy.getRules())
                || policy.getRoutesList().stream()
                        .anyMatch(route -> perRequest.test(route.getRules())
                                || route.toBuilder()
                                                .clearName()
                                                .clearTargets()
                                                .clearRules()
                                                .build()
                                                .getSerializedSize()
                                        > 0);
    }

    @Override
    public boolean uses(ServiceKey service) {
        return service.equals(new ServiceKey(served.namespace(), served.service()))
                || tcpPolicies.contains(service)
                || outbound.uses(service);
    }

    @Override
    public void restoreRoutes(String name, String version) {
        if (outbound.owns(ResourceKind.ROUTES, name)) {
            outbound.restoreRoutes(name, version);
        }
    }

    @Override
    public void sentRoutes(String name, String nonce) {
        if (outbound.owns(ResourceKind.ROUTES, name)) {
            outbound.sentRoutes(name, nonce);
        }
    }

    @Override
    public boolean onAckOrNack(String nonce, @Nullable String error, long atMs) {
        return outbound.onAckOrNack(nonce, error, atMs);
    }

    @Override
    public Stream<Rejection> rejections() {
        return outbound.rejections();
    }
}
