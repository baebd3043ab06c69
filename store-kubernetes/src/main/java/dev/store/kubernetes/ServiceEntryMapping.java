package dev.store.kubernetes;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps a Store service to the spec of an Istio ServiceEntry. */
final class ServiceEntryMapping {
    /** The limit in Istio's CRD. */
    private static final int MAX_ENDPOINTS = 4_096;

    private static final int DEFAULT_WEIGHT = 100;

    private ServiceEntryMapping() {}

    /**
     * Builds the spec. Istio's endpoints have no health, so only ready instances are listed.
     *
     * @param current the existing spec. Its other fields and hosts stay, and so do its ports while there are no instances
     */
    static Map<String, Object> spec(
            String service,
            Ownership ownership,
            SyncOptions options,
            List<ExportedInstance> instances,
            Map<String, Object> current,
            Problems problems) {
        List<ExportedInstance> ready =
                instances.stream().filter(ExportedInstance::ready).toList();
        if (ready.size() > MAX_ENDPOINTS) {
            problems.add("TooManyEndpoints", "a ServiceEntry holds only the first " + MAX_ENDPOINTS + " instances");
            ready = ready.subList(0, MAX_ENDPOINTS);
        }
        // The CRD accepts a host name under STATIC, but only DNS resolves it.
        boolean onlyIps = ready.stream().map(ExportedInstance::address).allMatch(InetAddresses::isInetAddress);
        Map<String, Object> spec = new TreeMap<>(current);
        String hostPrefix = Names.dnsLabel(service) + "." + Names.dnsLabel(ownership.storeNamespace()) + ".";
        Stream<String> aliases =
                items(current, "hosts").map(String::valueOf).filter(host -> !host.startsWith(hostPrefix));
        spec.put(
                "hosts",
                Stream.concat(Stream.of(hostPrefix + options.istioHostSuffix), aliases)
                        .toList());
        spec.put("location", options.meshInternal ? "MESH_INTERNAL" : "MESH_EXTERNAL");
        spec.put("resolution", onlyIps ? "STATIC" : "DNS");
        spec.put("endpoints", List.of());
        if (!options.istioExportTo.isEmpty()) {
            spec.put("exportTo", options.istioExportTo(ownership.targetNamespace()));
        }
        if (!instances.isEmpty()) {
            Map<String, Map<?, ?>> existing = portsByName(current);
            ExportedPorts exported = new ExportedPorts(
                    instances,
                    Maps.transformValues(existing, port -> port.get("number") instanceof Integer number ? number : 0));
            // A port number that no instance has could only capture other traffic.
            List<Port> ports = exported.list(port -> String.valueOf(port.getNumber()), problems).stream()
                    .skip(exported.defaultIsAdded() ? 1 : 0)
                    .filter(port -> suitsHosts(port(port, existing), spec, problems))
                    .toList();
            spec.put("ports", ports.stream().map(port -> port(port, existing)).toList());
            spec.put(
                    "endpoints",
                    ready.stream()
                            .map(instance -> endpoint(
                                    instance, numbers(instance, ports, exported, problems), options.meshInternal))
                            .toList());
        }
        return spec;
    }

    /** Istio refuses several hosts unless each protocol carries a host name. A port that it has accepted stays. */
    private static boolean suitsHosts(Map<Object, Object> port, Map<String, Object> spec, Problems problems) {
        boolean suits = items(spec, "hosts").count() == 1
                || String.valueOf(port.get("protocol")).matches("(?i)http[s2]?|grpc(-web)?|tls")
                || items(spec, "ports").anyMatch(port::equals);
        if (!suits) {
            problems.add(
                    "PortSkipped",
                    "Istio allows the TCP or UDP port " + port.get("name") + " only in an entry with one host");
        }
        return suits;
    }

    /**
     * The numbers with which an instance serves the entry's ports. Istio calls every endpoint on every port. A second entry for the
     * same host could avoid that, but it gets another virtual IP address, which breaks the TCP ports of both.
     */
    private static Map<String, Integer> numbers(
            ExportedInstance instance, List<Port> ports, ExportedPorts exported, Problems problems) {
        Map<String, Integer> own = ExportedPorts.served(instance, exported.defaultName()).stream()
                .collect(Collectors.toMap(Port::getName, Port::getNumber));
        Map<String, Integer> numbers = new TreeMap<>();
        for (Port port : ports) {
            Port first = instance.firstPort();
            if (own.containsKey(port.getName())) {
                numbers.put(port.getName(), own.get(port.getName()));
            } else if (exported.isAlwaysFirst(port.getName()) && protocol(port).equals(protocol(first))) {
                // The first port is being renamed.
                numbers.put(port.getName(), first.getNumber());
            } else {
                problems.warn(
                        "PortMissing",
                        "Istio also calls the instances without the port " + port.getName()
                                + " on its number; give all instances the same ports",
                        "");
            }
        }
        return numbers;
    }

    /** A spec without the endpoints that are not ready any more. */
    static Map<String, Object> withoutUnready(Map<String, Object> current, List<ExportedInstance> instances) {
        Set<List<?>> ready = instances.stream()
                .filter(ExportedInstance::ready)
                .flatMap(instance ->
                        instance.ports().stream().map(port -> List.of(instance.address(), port.getNumber())))
                .collect(Collectors.toSet());
        Map<String, Object> spec = new TreeMap<>(current);
        spec.put(
                "endpoints",
                items(current, "endpoints")
                        .filter(item -> item instanceof Map<?, ?> endpoint
                                && endpoint.get("ports") instanceof Map<?, ?> ports
                                && ports.values().stream()
                                        .anyMatch(number ->
                                                ready.contains(Arrays.asList(endpoint.get("address"), number))))
                        .toList());
        if (items(spec, "endpoints").findAny().isEmpty()) {
            // Envoy would look up the entry's own host.
            spec.put("resolution", "STATIC");
        }
        return spec;
    }

    /**
     * A value that changes when istiod 1.29 would miss a removal: that of the last endpoint, or of one that shares its address. A
     * changed label makes istiod push all its configuration, so the value is constant for other lists.
     */
    static String endpointsLabel(Map<String, Object> spec) {
        List<?> endpoints = items(spec, "endpoints").toList();
        long addresses = endpoints.stream()
                .map(item -> item instanceof Map<?, ?> endpoint ? endpoint.get("address") : item)
                .distinct()
                .count();
        return addresses > 0 && addresses == endpoints.size() ? "distinct" : Names.hash(endpoints.toString());
    }

    /** Istio matches a port whose protocol carries no host name by address, and without one by its number alone. */
    static boolean capturesOtherTraffic(Map<String, Object> spec) {
        return items(spec, "addresses").findAny().isEmpty()
                && portsByName(spec).values().stream()
                        .anyMatch(port -> String.valueOf(port.get("protocol")).matches("(?i)tcp|mongo|mysql|redis"));
    }

    private static Stream<?> items(Map<String, Object> spec, String field) {
        return spec.get(field) instanceof List<?> list ? list.stream() : Stream.empty();
    }

    private static Map<String, Map<?, ?>> portsByName(Map<String, Object> spec) {
        Map<String, Map<?, ?>> ports = new LinkedHashMap<>();
        items(spec, "ports").forEach(item -> {
            if (item instanceof Map<?, ?> port && port.get("name") instanceof String name) {
                ports.put(name, port);
            }
        });
        return ports;
    }

    private static String protocol(Port port) {
        if (!port.getProtocol().isEmpty()) {
            return port.getProtocol();
        }
        return port.getName().equals("udp") ? "udp" : Protocols.ofName(port.getName());
    }

    private static Map<Object, Object> port(Port port, Map<String, Map<?, ?>> published) {
        Map<?, ?> existing = published.getOrDefault(port.getName(), Map.of());
        String declared = protocol(port);
        Map<Object, Object> fields = new LinkedHashMap<>(existing);
        fields.put("name", port.getName());
        fields.put("number", port.getNumber());
        if (!declared.isEmpty() || !existing.containsKey("protocol")) {
            fields.put("protocol", istioProtocol(declared));
        }
        return fields;
    }

    private static String istioProtocol(String protocol) {
        return switch (protocol) {
            case "http", "https", "http2", "grpc", "grpc-web", "tls", "mongo", "udp" ->
                protocol.toUpperCase(Locale.ROOT);
            case "h2", "h2c" -> "HTTP2";
            case "ws" -> "HTTP";
            case "grpcs", "wss" -> "TLS";
            default -> "TCP";
        };
    }

    private static Map<String, Object> endpoint(
            ExportedInstance exported, Map<String, Integer> ports, boolean hasSidecar) {
        Instance instance = exported.instance();
        Map<String, Object> endpoint = new TreeMap<>();
        endpoint.put("address", exported.address());
        endpoint.put("weight", instance.getWeight() == 0 ? DEFAULT_WEIGHT : instance.getWeight());
        endpoint.put("ports", ports);
        String locality = instance.getRegion() + (instance.getZone().isEmpty() ? "" : "/" + instance.getZone());
        if (!locality.isEmpty()) {
            endpoint.put("locality", locality);
        }
        Map<String, String> labels = new TreeMap<>();
        if (!instance.getVersion().isEmpty()) {
            labels.put("version", Names.labelValue(instance.getVersion()));
        }
        if (hasSidecar) {
            // Istio uses mutual TLS only for endpoints with this label.
            labels.put("security.istio.io/tlsMode", "istio");
        }
        if (!labels.isEmpty()) {
            endpoint.put("labels", labels);
        }
        return endpoint;
    }
}
