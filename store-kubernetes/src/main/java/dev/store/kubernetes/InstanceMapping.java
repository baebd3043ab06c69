package dev.store.kubernetes;

import static java.util.Objects.requireNonNullElse;

import dev.store.api.Limits;
import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.ReportedCheck;
import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps the endpoints of a Kubernetes Service to Store instances. */
final class InstanceMapping {
    static final String CHECK = "kubernetes";
    private static final Pattern PROTOCOL = Pattern.compile("[a-z0-9+.-]{1,32}");

    /** An instance, and the status of its reported check. */
    record Imported(Instance instance, HealthStatus status) {
        private int availability() {
            return (status == HealthStatus.HEALTH_STATUS_PASSING ? 2 : 0) + (instance.getDraining() ? 0 : 1);
        }
    }

    private final Service service;
    private final String cluster;
    private final Problems problems;
    private final Map<String, Imported> byId = new TreeMap<>();

    private InstanceMapping(Service service, String cluster, Problems problems) {
        this.service = service;
        this.cluster = cluster;
        this.problems = problems;
    }

    /** The name of the Service in Store; empty if it has no opt-in label or is itself an export. */
    static String storeName(Service service) {
        if (Labels.label(service, Labels.SYNC).isEmpty() || Ownership.isExported(service)) {
            return "";
        }
        String chosen = Labels.annotation(service, Labels.SERVICE);
        return Names.isStoreName(chosen)
                ? chosen
                : service.getMetadata().getName() + "-" + service.getMetadata().getNamespace();
    }

    /** The start of the ids of a Service's instances. */
    static String idPrefix(Service service) {
        return Cache.metaNamespaceKeyFunc(service) + "/";
    }

    /** Describes a mistake in the Service's label or annotations. */
    static Optional<String> mistake(Service service) {
        String name = Labels.annotation(service, Labels.SERVICE);
        if (!Labels.label(service, Labels.SYNC).equals(Labels.TO_STORE)) {
            return Optional.of("the label " + Labels.SYNC + " of a Service must be " + Labels.TO_STORE);
        }
        if (!name.isEmpty() && !Names.isStoreName(name)) {
            return Optional.of(Labels.SERVICE + " must be 1 to 128 characters of A-Z a-z 0-9 . _ - : @");
        }
        if (!Set.of("", "pod", "load-balancer").contains(Labels.annotation(service, Labels.ADDRESS))) {
            return Optional.of(Labels.ADDRESS + " must be pod or load-balancer");
        }
        return Optional.empty();
    }

    /** Returns the instances by id. */
    static Map<String, Imported> map(Service service, List<EndpointSlice> slices, String cluster, Problems problems) {
        InstanceMapping mapping = new InstanceMapping(service, cluster, problems);
        slices.stream()
                .filter(slice -> !Ownership.isExported(slice))
                .sorted(Comparator.comparing(slice -> slice.getMetadata().getName()))
                .forEach(mapping::addSlice);
        if (Labels.annotation(service, Labels.ADDRESS).equals("load-balancer")) {
            mapping.replaceWithLoadBalancer();
        }
        return mapping.byId;
    }

    /** Drops the fields of a slice that the sync does not read, and replaces the API server's nulls with empty lists. */
    static void trim(EndpointSlice slice) {
        slice.setPorts(requireNonNullElse(slice.getPorts(), List.of()));
        slice.setEndpoints(requireNonNullElse(slice.getEndpoints(), List.of()));
        for (Endpoint endpoint : slice.getEndpoints()) {
            endpoint.setHints(null);
            endpoint.setNodeName(null);
            if (endpoint.getTargetRef() != null) {
                endpoint.getTargetRef().setUid(null);
                endpoint.getTargetRef().setKind(null);
                endpoint.getTargetRef().setNamespace(null);
            }
        }
    }

    private void addSlice(EndpointSlice slice) {
        List<Port> ports = ordered(slice.getPorts().stream()
                .filter(port -> port.getPort() != null)
                .map(port -> port(port.getName(), port.getPort(), port.getProtocol(), port.getAppProtocol())));
        for (Endpoint endpoint : slice.getEndpoints()) {
            EndpointConditions conditions = requireNonNullElse(endpoint.getConditions(), new EndpointConditions());
            // `ready` is only a fallback: publishNotReadyAddresses makes it true, and termination makes it false.
            boolean serving =
                    requireNonNullElse(conditions.getServing(), requireNonNullElse(conditions.getReady(), true));
            String pod = endpoint.getTargetRef() == null
                    ? null
                    : endpoint.getTargetRef().getName();
            String zone = requireNonNullElse(endpoint.getZone(), "");
            add(
                    instance(pod, endpoint.getAddresses().get(0), ports)
                            .setZone(zone.isEmpty() || Names.isStoreName(zone) ? zone : Names.labelValue(zone))
                            .setDraining(requireNonNullElse(conditions.getTerminating(), false)),
                    serving);
        }
    }

    private void replaceWithLoadBalancer() {
        boolean serving = byId.values().stream().anyMatch(pod -> pod.status() == HealthStatus.HEALTH_STATUS_PASSING);
        byId.clear();
        if (service.getStatus() == null || service.getStatus().getLoadBalancer() == null) {
            return;
        }
        List<Port> ports = ordered(service.getSpec().getPorts().stream()
                .map(port -> port(port.getName(), port.getPort(), port.getProtocol(), port.getAppProtocol())));
        for (LoadBalancerIngress ingress : service.getStatus().getLoadBalancer().getIngress()) {
            String address = ingress.getIp() != null ? ingress.getIp() : ingress.getHostname();
            if (address != null) {
                add(instance(null, address, ports), serving);
            }
        }
    }

    private Instance.Builder instance(@Nullable String pod, String address, List<Port> ports) {
        return Instance.newBuilder()
                .setService(storeName(service))
                .setNode(cluster)
                .setId(idPrefix(service) + (pod == null ? "" : pod + "/") + address)
                .setAddress(address)
                .addAllPorts(ports)
                .setVersion(Labels.label(service, Labels.VERSION))
                .putMetadata(Ownership.CLUSTER_METADATA, cluster)
                .putMetadata("kubernetes-namespace", service.getMetadata().getNamespace())
                .addChecks(Check.newBuilder().setName(CHECK).setReported(ReportedCheck.getDefaultInstance()));
    }

    private void add(Instance.Builder instance, boolean serving) {
        HealthStatus status = serving ? HealthStatus.HEALTH_STATUS_PASSING : HealthStatus.HEALTH_STATUS_CRITICAL;
        byId.merge(instance.getId(), new Imported(instance.build(), status), this::merge);
    }

    /** An endpoint can be in two slices: briefly while it moves, or permanently with different ports. */
    private Imported merge(Imported first, Imported second) {
        Imported better = first.availability() >= second.availability() ? first : second;
        List<Port> ports = ordered(Stream.of(first, second).flatMap(copy -> copy.instance().getPortsList().stream()));
        return new Imported(
                better.instance().toBuilder().clearPorts().addAllPorts(ports).build(), better.status());
    }

    /** Sorts ports as the Service does, because the first port is an instance's default and slices have no order. */
    private List<Port> ordered(Stream<Port> ports) {
        Map<String, Port> byName = new TreeMap<>();
        ports.forEach(port -> byName.putIfAbsent(port.getName(), port));
        List<Port> ordered = new ArrayList<>();
        for (ServicePort declared : service.getSpec().getPorts()) {
            Optional.ofNullable(byName.remove(requireNonNullElse(declared.getName(), "")))
                    .ifPresent(ordered::add);
        }
        ordered.addAll(byName.values());
        if (ordered.size() > Limits.INSTANCE_PORTS) {
            problems.add("TooManyPorts", "only the first " + Limits.INSTANCE_PORTS + " ports are synced");
            return ordered.subList(0, Limits.INSTANCE_PORTS);
        }
        return ordered;
    }

    private static Port port(
            @Nullable String name, int number, @Nullable String transport, @Nullable String application) {
        String protocol = requireNonNullElse(transport, "TCP").toLowerCase(Locale.ROOT);
        if (protocol.equals("tcp") && application != null) {
            String unprefixed =
                    application.substring(application.indexOf('/') + 1).toLowerCase(Locale.ROOT);
            protocol = PROTOCOL.matcher(unprefixed).matches() ? unprefixed : protocol;
        }
        return Port.newBuilder()
                .setName(requireNonNullElse(name, ""))
                .setNumber(number)
                .setProtocol(protocol)
                .build();
    }
}
