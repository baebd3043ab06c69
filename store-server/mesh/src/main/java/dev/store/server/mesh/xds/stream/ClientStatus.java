package dev.store.server.mesh.xds.stream;

import dev.store.api.v1.ServiceCaller;
import dev.store.api.v1.TrafficSubscriber;
import dev.store.api.v1.XdsClient;
import dev.store.server.mesh.xds.resource.ResourceKind;
import dev.store.server.mesh.xds.resource.ResourceName;
import dev.store.server.mesh.xds.resource.ResourceName.ServiceKey;
import dev.store.server.mesh.xds.resource.VersionedResource;
import dev.store.server.mesh.xds.sidecar.Rejection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports on the client of an {@link AdsStream}, for the listing and dump commands and for rollouts. Thread-safe. */
public final class ClientStatus {
    /** The stream's own map, and the lock that its pump holds while it runs. */
    private final Map<ResourceKind, AckState> ackStates;

    private final BooleanSupplier hasUnreadChanges;

    private @Nullable ClientResources resources;
    private @Nullable ProxySubscriptions proxy;
    private volatile List<Rejection> rejections = List.of();

    private volatile XdsClient description = XdsClient.getDefaultInstance();

    ClientStatus(Map<ResourceKind, AckState> ackStates, BooleanSupplier hasUnreadChanges) {
        this.ackStates = ackStates;
        this.hasUnreadChanges = hasUnreadChanges;
    }

    /** Called by the pump after the client's first request. */
    void identify(XdsClient description, ClientResources resources, @Nullable ProxySubscriptions proxy) {
        this.resources = resources;
        this.proxy = proxy;
        this.description = description;
    }

    /** Called by the pump after each run. */
    void collectRejections() {
        rejections = ackStates.values().stream().flatMap(this::rejections).toList();
    }

    private Stream<Rejection> rejections(AckState ackState) {
        Stream<Rejection> policies = proxy != null && ackState.kind() == ResourceKind.ROUTES
                ? proxy.resources().rejections()
                : Stream.empty();
        return Stream.concat(policies, ackState.rejections()).limit(Rejection.MAX_LISTED);
    }

    /** The description of the client. It is the same object until the client identifies itself. */
    public XdsClient description() {
        return description;
    }

    /** The client's rejections, as of the last run of the pump. */
    public List<Rejection> rejections() {
        return rejections;
    }

    /** Describes the client, with its ACK state for each resource type. */
    public XdsClient describe() {
        return describeFor(name -> true);
    }

    /** The parts of these services' policies that the client cannot apply. */
    public List<String> warnings(Set<ServiceKey> services) {
        return describeFor(name -> services.contains(new ServiceKey(name.namespace(), name.service())))
                .getWarningsList();
    }

    private XdsClient describeFor(Predicate<ResourceName> about) {
        synchronized (ackStates) {
            XdsClient.Builder client = description.toBuilder();
            ackStates.values().forEach(ackState -> client.addKinds(ackState.describe(rejections)));
            if (resources != null) {
                resources.describe(client, ackStates.values(), about, name -> proxy != null && proxy.isObsolete(name));
            }
            return client.build();
        }
    }

    /** The client's progress, and whether it depends on one of the given services. */
    public ClientProgress progress(Set<ServiceKey> services) {
        synchronized (ackStates) {
            boolean marked = hasUnreadChanges.getAsBoolean();
            return ClientProgress.of(ackStates.values(), proxy == null ? null : proxy.resources(), marked, services);
        }
    }

    /** The client as a caller of a service; empty unless it subscribes to the service's endpoints. */
    public Optional<ServiceCaller.Builder> asCallerOf(ServiceKey service) {
        synchronized (ackStates) {
            AckState endpoints = ackStates.get(ResourceKind.ENDPOINTS);
            if (endpoints == null
                    || endpoints.subscription().items().stream()
                            .noneMatch(item -> item.name().serviceKeys().contains(service))) {
                return Optional.empty();
            }
        }
        XdsClient client = describeFor(ResourceName::isServer);
        String role = !client.getGateway().isEmpty()
                ? " (gateway " + client.getGateway() + ")"
                : client.getServes().isEmpty() ? "" : " (service " + client.getServes() + ")";
        return Optional.of(ServiceCaller.newBuilder()
                .setXdsClient(client.getNode() + role)
                .setIdentity(TrafficSubscriber.newBuilder()
                        .setPrincipal(client.getPrincipal())
                        .setAddress(client.getAddress())
                        .setUserAgent(client.getSoftware())));
    }

    /** The reasons why the client cannot serve all of its gateway, other than its own rejections. */
    public List<String> gatewayObstacles() {
        synchronized (ackStates) {
            return resources == null ? List.of() : resources.gatewayObstacles();
        }
    }

    /** Visits all resources that the client has, ordered by type and name. */
    public void forEachSent(Sent to) {
        synchronized (ackStates) {
            ackStates.forEach((kind, ackState) ->
                    ackState.subscription().forEachSent((name, versioned) -> to.accept(kind, name, versioned)));
        }
    }

    /** Receives a resource that a client has. */
    public interface Sent {
        void accept(ResourceKind kind, ResourceName name, VersionedResource versioned);
    }
}
