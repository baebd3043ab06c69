package dev.store.kubernetes;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.store.api.Limits;
import dev.store.api.v1.Check;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.api.v1.ReportedCheck;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.ServiceSpec;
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
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps the endpoints of a Kubernetes Service to Store instances. */
final class InstanceMapping {
    static final String CHECK = "kubernetes";

    /** The metadata that Store adds while an operator drains an instance. */
    static final String DRAIN_REASON = "consul-maintenance-reason";

    private static final Pattern PROTOCOL = Pattern.compile("[a-z0-9+.-]{1,32}");

    /** An instance, and the status of its reported check. */
    record Imported(Instance instance, HealthStatus status) {
        private int availability() {
            return (status == HealthStatus.HEALTH_STATUS_PASSING ? 2 : 0) + (instance.getDraining() ? 0 : 1);
        }
    }

    private final Service service;
    private final ImportSettings settings;
    private final RelatedObjects related;
    private final Instance template;
    private final Problems problems;
    private final Map<String, Imported> byId = new TreeMap<>();

    private InstanceMapping(Service service, RelatedObjects related, String cluster, Problems problems) {
        this.service = service;
        this.settings = new ImportSettings(service);
        this.related = related;
        this.template = Instance.newBuilder()
                .setService(storeName(service))
                .setNode(cluster)
                .setVersion(Labels.label(service, Labels.VERSION))
                .setWeight(settings.weight())
                .addAllTags(settings.tags())
                .putAllMetadata(settings.metadata())
                .putMetadata(Ownership.CLUSTER_METADATA, cluster)
                .putMetadata(Ownership.NAMESPACE_METADATA, service.getMetadata().getNamespace())
                .putMetadata(Ownership.SETTINGS_METADATA, LastValidSettings.record(service))
                .addChecks(Check.newBuilder().setName(CHECK).setReported(ReportedCheck.getDefaultInstance()))
                .build();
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

    /** Returns the instances by id. */
    static Map<String, Imported> map(
            Service service, List<EndpointSlice> slices, RelatedObjects related, String cluster, Problems problems) {
        InstanceMapping mapping = new InstanceMapping(service, related, cluster, problems);
        if ("ExternalName".equals(service.getSpec().getType())) {
            String host = service.getSpec().getExternalName().replaceFirst("\\.$", "");
            mapping.add(mapping.instance(null, host, mapping.servicePorts(ServicePort::getPort)), true);
        } else {
            mapping.selectSlices(slices).forEach(mapping::addSlice);
        }
        switch (mapping.settings.address()) {
            case ImportSettings.LOAD_BALANCER ->
                mapping.replacePods(mapping.loadBalancers(), "the load balancer has no address yet");
            case ImportSettings.INGRESS ->
                mapping.replacePods(
                        Maps.transformValues(IngressHosts.of(mapping.settings, related.ingresses()), List::of),
                        "no Ingress with a host or an address routes the path / to this Service"
                                + (Labels.annotation(service, Labels.PORT).isEmpty() ? "" : "'s chosen port"));
            default -> {}
        }
        return mapping.byId;
    }

    /** Drops the fields of a slice that the sync does not read, and replaces the API server's nulls with empty lists. */
    static void trim(EndpointSlice slice) {
        slice.setPorts(requireNonNullElse(slice.getPorts(), List.of()));
        slice.setEndpoints(requireNonNullElse(slice.getEndpoints(), List.of()));
        for (Endpoint endpoint : slice.getEndpoints()) {
            endpoint.setHints(null);

            if (endpoint.getTargetRef() != null) {
                endpoint.getTargetRef().setUid(null);
                endpoint.getTargetRef().setKind(null);
                endpoint.getTargetRef().setNamespace(null);
            }
        }
    }

    /** A dual-stack Service lists each pod twice. Hand-written slices of two families may list different machines. */
    private List<EndpointSlice> selectSlices(List<EndpointSlice> slices) {
        List<EndpointSlice> own = slices.stream()
                .filter(slice -> !Ownership.isExported(slice))
                .sorted(Comparator.comparing(slice -> slice.getMetadata().getName()))
                .toList();
        ServiceSpec spec = service.getSpec();
        boolean dualStack = spec.getIpFamilies().size() > 1 && !"None".equals(spec.getClusterIP());
        boolean oneFamily = dualStack
                || !spec.getSelector().isEmpty()
                || !Labels.annotation(service, Labels.IP_FAMILY).isEmpty();
        return oneFamily ? settings.ofOneFamily(own, EndpointSlice::getAddressType) : own;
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
            String zone = requireNonNullElse(endpoint.getZone(), "");
            Optional<Instance.Builder> found = switch (settings.address()) {
                case ImportSettings.NODE_PORT -> node(endpoint, List.of("ExternalIP", "InternalIP"));
                case ImportSettings.NODE_PORT_INTERNAL -> node(endpoint, List.of("InternalIP"));
                case ImportSettings.LOAD_BALANCER, ImportSettings.INGRESS -> pod(endpoint, ports, "");
                default -> pod(endpoint, ports, settings.versionLabel());
            };
            found.ifPresent(instance -> add(
                    instance.setZone(zone.isEmpty() || Names.isStoreName(zone) ? zone : Names.labelValue(zone))
                            .setDraining(requireNonNullElse(conditions.getTerminating(), false)),
                    serving));
        }
    }

    /** A pod whose labels have not arrived yet is left out, so that a canary never appears with the Service's version. */
    private Optional<Instance.Builder> pod(Endpoint endpoint, List<Port> ports, String versionLabel) {
        String name =
                endpoint.getTargetRef() == null ? null : endpoint.getTargetRef().getName();
        Instance.Builder instance = instance(name, endpoint.getAddresses().get(0), ports);
        if (name == null || versionLabel.isEmpty()) {
            return Optional.of(instance);
        }
        return related.pods()
                .apply(name)
                .map(pod -> instance.setVersion(
                        pod.getMetadata().getLabels().getOrDefault(versionLabel, instance.getVersion())))
                .or(() -> service.getSpec().getSelector().isEmpty() ? Optional.of(instance) : Optional.empty());
    }

    /** Only nodes that run a pod become instances, which is also right for {@code externalTrafficPolicy: Local}. */
    private Optional<Instance.Builder> node(Endpoint endpoint, List<String> addressTypes) {
        String name = requireNonNullElse(endpoint.getNodeName(), "");
        List<NodeAddress> all = related.nodes()
                .apply(name)
                .map(node -> node.getStatus().getAddresses())
                .orElse(List.of());
        List<String> addresses = addressTypes.stream()
                .flatMap(type -> all.stream().filter(address -> type.equals(address.getType())))
                .map(NodeAddress::getAddress)
                .toList();
        if (addresses.isEmpty()) {
            problems.add(
                    "NoAddress",
                    "the endpoint " + endpoint.getAddresses().get(0) + " has no node with an "
                            + String.join(" or ", addressTypes));
        }
        // With both families, a pod has two endpoints, and each contributes the node's address of its own family.
        String podFamily = family(endpoint.getAddresses().get(0));
        return settings.ofOneFamily(addresses, InstanceMapping::family).stream()
                .sorted(Comparator.comparing(
                        (String address) -> !family(address).equals(podFamily)))
                .findFirst()
                .map(address -> instance(name, address, servicePorts(ServicePort::getNodePort)));
    }

    private Map<String, List<Port>> loadBalancers() {
        List<String> addresses = Stream.ofNullable(service.getStatus())
                .flatMap(status -> Stream.ofNullable(status.getLoadBalancer()))
                .flatMap(balancer -> balancer.getIngress().stream())
                .flatMap(point -> Stream.ofNullable(point.getIp() != null ? point.getIp() : point.getHostname()))
                .toList();
        return Maps.toMap(
                settings.ofOneFamily(addresses, InstanceMapping::family),
                address -> servicePorts(ServicePort::getPort));
    }

    private static String family(String address) {
        if (!InetAddresses.isInetAddress(address)) {
            return "FQDN";
        }
        return address.contains(":") ? "IPv6" : "IPv4";
    }

    /** Replaces the pods with the proxies in front of them, which are healthy while any pod is. */
    private void replacePods(Map<String, List<Port>> proxies, String whyNone) {
        boolean serving = byId.values().stream().anyMatch(pod -> pod.status() == HealthStatus.HEALTH_STATUS_PASSING);
        byId.clear();
        proxies.forEach((address, ports) -> add(instance(null, address, ports), serving));
        if (proxies.isEmpty()) {
            problems.add("NoAddress", whyNone);
        }
    }

    private List<Port> servicePorts(Function<ServicePort, Integer> number) {
        return ordered(service.getSpec().getPorts().stream()
                .filter(port -> number.apply(port) != null)
                .map(port -> port(port.getName(), number.apply(port), port.getProtocol(), port.getAppProtocol())));
    }

    private Instance.Builder instance(@Nullable String name, String address, List<Port> ports) {
        return template.toBuilder()
                .setId(idPrefix(service) + (name == null ? "" : name + "/") + address)
                .setAddress(address)
                .addAllPorts(ports);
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
        for (ServicePort declared : settings.ports()) {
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
        if (protocol.equals("tcp")) {
            String unprefixed = application == null
                    ? Protocols.ofName(requireNonNullElse(name, ""))
                    : application.substring(application.indexOf('/') + 1).toLowerCase(Locale.ROOT);
            protocol = PROTOCOL.matcher(unprefixed).matches() ? unprefixed : protocol;
        }
        return Port.newBuilder()
                .setName(requireNonNullElse(name, ""))
                .setNumber(number)
                .setProtocol(protocol)
                .build();
    }
}
