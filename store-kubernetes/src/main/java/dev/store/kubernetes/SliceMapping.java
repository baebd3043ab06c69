package dev.store.kubernetes;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServicePortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Maps a Store service to a Service without a selector, and its EndpointSlices. */
final class SliceMapping {
    /** The API server's limit. */
    private static final int SLICE_ENDPOINTS = 1_000;

    /** What all endpoints of a slice have in common. */
    private record Shape(String addressType, List<Port> ports) {
        String hash() {
            return Names.hash(addressType
                    + ports.stream()
                            .map(port -> port.getName() + "/" + port.getNumber() + "/" + port.getProtocol())
                            .toList());
        }
    }

    private SliceMapping() {}

    static Service service(
            ObjectMeta metadata, List<ExportedInstance> instances, @Nullable Service current, Problems problems) {
        Map<String, ServicePort> existing = new LinkedHashMap<>();
        if (current != null) {
            current.getSpec()
                    .getPorts()
                    .forEach(port ->
                            existing.put(Objects.requireNonNullElse(port.getName(), ExportedPorts.DEFAULT), port));
        }
        List<ServicePort> ports = new ExportedPorts(instances, Maps.transformValues(existing, ServicePort::getPort))
                .list(port -> Protocols.transport(port) + port.getNumber(), problems).stream()
                        .map(port -> servicePort(port, existing.get(port.getName())))
                        .toList();
        ports.forEach(port -> existing.remove(port.getName()));
        existing.values().forEach(removed -> keepNodePort(removed, ports));
        return new ServiceBuilder()
                .withMetadata(metadata)
                .withNewSpec()
                .withType("ClusterIP")
                .withIpFamilyPolicy("PreferDualStack")
                .withPorts(ports)
                .endSpec()
                .build();
    }

    /** Kubernetes would give a renamed port a new node port. */
    private static void keepNodePort(ServicePort removed, List<ServicePort> ports) {
        for (ServicePort port : ports) {
            if (port.getNodePort() == null
                    && port.getPort().equals(removed.getPort())
                    && port.getProtocol().equals(removed.getProtocol())) {
                port.setNodePort(removed.getNodePort());
            }
        }
    }

    /** Keeps the fields that Store has no value for, such as a node port. */
    private static ServicePort servicePort(Port port, @Nullable ServicePort existing) {
        ServicePortBuilder builder = existing == null ? new ServicePortBuilder() : new ServicePortBuilder(existing);
        if (!port.getProtocol().isEmpty()) {
            builder.withAppProtocol(appProtocol(port));
        }
        return builder.withName(port.getName())
                .withPort(port.getNumber())
                .withProtocol(Protocols.transport(port))
                .build();
    }

    static List<EndpointSlice> slices(Service service, List<ExportedInstance> instances, Ownership ownership) {
        String defaultName = service.getSpec().getPorts().get(0).getName();
        Map<Shape, Map<String, ExportedInstance>> groups = new LinkedHashMap<>();
        for (ExportedInstance instance : instances) {
            Shape shape = new Shape(
                    instance.address().contains(":") ? "IPv6" : "IPv4", ExportedPorts.served(instance, defaultName));
            groups.computeIfAbsent(shape, key -> new TreeMap<>())
                    .merge(instance.address(), instance, (first, second) -> first.ready() ? first : second);
        }
        List<EndpointSlice> slices = new ArrayList<>();
        groups.forEach((shape, byAddress) -> {
            int index = 0;
            for (List<ExportedInstance> part : Lists.partition(List.copyOf(byAddress.values()), SLICE_ENDPOINTS)) {
                EndpointSlice slice = new EndpointSlice();
                slice.setMetadata(metadata(service, shape.hash() + "-" + index++, ownership));
                slice.setAddressType(shape.addressType());
                slice.setPorts(shape.ports().stream().map(SliceMapping::port).toList());
                slice.setEndpoints(part.stream().map(SliceMapping::endpoint).toList());
                slices.add(slice);
            }
        });
        return slices;
    }

    /** The owner reference makes Kubernetes delete the slice with its Service. */
    private static ObjectMeta metadata(Service service, String suffix, Ownership ownership) {
        String name = service.getMetadata().getName();
        return ownership
                .metadata(name + "-" + suffix, ownership.source(service))
                .addToLabels(Labels.SLICE_SERVICE, name)
                .addToLabels(Labels.SLICE_MANAGED_BY, Ownership.MANAGER)
                .withOwnerReferences(new OwnerReferenceBuilder()
                        .withApiVersion("v1")
                        .withKind("Service")
                        .withName(name)
                        .withUid(service.getMetadata().getUid())
                        .build())
                .build();
    }

    /** The endpoint has no targetRef, because Linkerd drops endpoints that refer to an unknown kind. */
    private static Endpoint endpoint(ExportedInstance exported) {
        Instance instance = exported.instance();
        return new EndpointBuilder()
                .withAddresses(exported.address())
                .withZone(instance.getZone().isEmpty() ? null : instance.getZone())
                .withNewConditions()
                .withReady(exported.ready())
                // Without ready endpoints, kube-proxy would use those that are serving and terminating.
                .withServing(exported.ready())
                .withTerminating(instance.getDraining())
                .endConditions()
                .build();
    }

    private static EndpointPort port(Port port) {
        return new EndpointPortBuilder()
                .withName(port.getName())
                .withPort(port.getNumber())
                .withProtocol(Protocols.transport(port))
                .withAppProtocol(appProtocol(port))
                .build();
    }

    private static @Nullable String appProtocol(Port port) {
        return switch (port.getProtocol()) {
            case "", "tcp", "udp", "sctp" -> null;
            case "h2c", "ws", "wss" -> "kubernetes.io/" + port.getProtocol();
            default -> Names.labelValue(port.getProtocol());
        };
    }
}
