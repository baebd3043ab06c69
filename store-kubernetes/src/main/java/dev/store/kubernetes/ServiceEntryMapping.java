package dev.store.kubernetes;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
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
     * @param hostPrefix the host without its suffix
     * @param current the existing spec. Its other fields and hosts stay, and so do its ports while there are no instances
     */
    static Map<String, Object> spec(
            String hostPrefix,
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
            spec.put("exportTo", options.istioExportTo);
        }
        if (!instances.isEmpty()) {
            Map<String, Map<?, ?>> existing = portsByName(current);
            ExportedPorts exported = new ExportedPorts(
                    instances,
                    Maps.transformValues(existing, port -> port.get("number") instanceof Integer number ? number : 0));
            // A port number that no instance has could only capture other traffic.
            List<Port> ports = exported.list(port -> String.valueOf(port.getNumber()), problems).stream()
                    .skip(exported.defaultIsAdded() ? 1 : 0)
                    .toList();
            Set<String> names = ports.stream().map(Port::getName).collect(Collectors.toSet());
            spec.put(
                    "ports",
                    ports.stream()
                            .map(port -> port(port, existing.getOrDefault(port.getName(), Map.of())))
                            .toList());
            spec.put(
                    "endpoints",
                    ready.stream()
                            .map(instance -> endpoint(instance, exported.defaultName(), names))
                            .toList());
        }
        return spec;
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

    private static Map<Object, Object> port(Port port, Map<?, ?> existing) {
        String declared = port.getProtocol();
        if (declared.isEmpty()) {
            declared = port.getName().equals("udp") ? "udp" : Protocols.ofName(port.getName());
        }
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

    private static Map<String, Object> endpoint(ExportedInstance exported, String defaultName, Set<String> portNames) {
        Instance instance = exported.instance();
        Map<String, Object> endpoint = new TreeMap<>();
        endpoint.put("address", exported.address());
        endpoint.put("weight", instance.getWeight() == 0 ? DEFAULT_WEIGHT : instance.getWeight());
        endpoint.put(
                "ports",
                ExportedPorts.served(exported, defaultName).stream()
                        .filter(port -> portNames.contains(port.getName()))
                        .collect(Collectors.toMap(Port::getName, Port::getNumber)));
        String locality = instance.getRegion() + (instance.getZone().isEmpty() ? "" : "/" + instance.getZone());
        if (!locality.isEmpty()) {
            endpoint.put("locality", locality);
        }
        if (!instance.getVersion().isEmpty()) {
            endpoint.put("labels", Map.of("version", Names.labelValue(instance.getVersion())));
        }
        return endpoint;
    }
}
