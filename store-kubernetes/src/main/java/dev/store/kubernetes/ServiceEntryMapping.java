package dev.store.kubernetes;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maps a Store service to the specs of Istio ServiceEntry objects. Istio calls every endpoint of an entry on each of its ports, and
 * merges entries that have the same host. So ports that different instances serve go into different entries.
 */
final class ServiceEntryMapping {
    /** The limit in Istio's CRD. */
    private static final int MAX_ENDPOINTS = 4_096;

    private static final int DEFAULT_WEIGHT = 100;

    /**
     * The specs of one service.
     *
     * @param main that of the entry with the service's name, which users may edit
     * @param further the others, by the name of their first port
     */
    record Specs(Map<String, Object> main, Map<String, Map<String, Object>> further) {}

    /**
     * What the ports of one entry have in common.
     *
     * @param allowsAliases whether the entry can have the hosts that a user has added
     */
    private record PortGroup(List<ExportedInstance> instances, boolean allowsAliases) {}

    private ServiceEntryMapping() {}

    /**
     * Builds the specs. Istio's endpoints have no health, so only ready instances are listed.
     *
     * @param current the existing specs. The main one's other fields and hosts stay, and so do its ports while there are no instances
     */
    static Specs specs(
            String service,
            Ownership ownership,
            SyncOptions options,
            List<ExportedInstance> instances,
            Specs current,
            Problems problems) {
        Map<String, Object> main = withoutEndpoints(service, ownership, options, instances, current.main);
        if (instances.isEmpty()) {
            return new Specs(main, Map.of());
        }
        Map<String, Map<?, ?>> existing = portsByName(current.main);
        current.further.values().forEach(spec -> portsByName(spec).forEach(existing::putIfAbsent));
        ExportedPorts exported = new ExportedPorts(
                instances,
                Maps.transformValues(existing, port -> port.get("number") instanceof Integer number ? number : 0));
        Map<PortGroup, List<Map<Object, Object>>> groups = new LinkedHashMap<>();
        // A port number that no instance has could only capture other traffic.
        exported.list(port -> String.valueOf(port.getNumber()), problems).stream()
                .skip(exported.defaultIsAdded() ? 1 : 0)
                .forEach(port -> {
                    Map<Object, Object> fields = port(port, existing.getOrDefault(port.getName(), Map.of()));
                    PortGroup group = new PortGroup(
                            serving(instances, port.getName(), exported.defaultName()), allowsAliases(fields, main));
                    groups.computeIfAbsent(group, key -> new ArrayList<>()).add(fields);
                });
        main.put("ports", List.of());
        Optional<PortGroup> first =
                groups.keySet().stream().filter(PortGroup::allowsAliases).findFirst();
        Map<String, Map<String, Object>> further = new TreeMap<>();
        groups.forEach((group, ports) -> {
            Map<String, Object> spec = main;
            if (!first.equals(Optional.of(group))) {
                spec = new TreeMap<>(main);
                if (!group.allowsAliases) {
                    spec.put("hosts", items(main, "hosts").limit(1).toList());
                }
                further.put(String.valueOf(ports.get(0).get("name")), spec);
            }
            spec.put("ports", ports);
            Set<String> names = portsByName(spec).keySet();
            spec.put(
                    "endpoints",
                    ready(group.instances, problems)
                            .map(instance -> endpoint(instance, exported.defaultName(), names, options.meshInternal))
                            .toList());
        });
        return new Specs(main, further);
    }

    private static Map<String, Object> withoutEndpoints(
            String service,
            Ownership ownership,
            SyncOptions options,
            List<ExportedInstance> instances,
            Map<String, Object> current) {
        String hostPrefix = Names.dnsLabel(service) + "." + Names.dnsLabel(ownership.storeNamespace()) + ".";
        // The CRD accepts a host name under STATIC, but only DNS resolves it.
        boolean onlyIps = instances.stream()
                .filter(ExportedInstance::ready)
                .map(ExportedInstance::address)
                .allMatch(InetAddresses::isInetAddress);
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
            spec.put("exportTo", options.istioExportTo(ownership.targetNamespace()));
        }
        return spec;
    }

    private static List<ExportedInstance> serving(List<ExportedInstance> instances, String port, String defaultName) {
        return instances.stream()
                .filter(instance -> port.equals(defaultName)
                        || instance.ports().stream().map(Port::getName).anyMatch(port::equals))
                .toList();
    }

    /** Istio refuses several hosts unless the protocol carries a host name. A port that it has accepted stays. */
    private static boolean allowsAliases(Map<Object, Object> port, Map<String, Object> main) {
        return items(main, "hosts").count() == 1
                || String.valueOf(port.get("protocol")).matches("(?i)http[s2]?|grpc(-web)?|tls")
                || items(main, "ports").anyMatch(port::equals);
    }

    private static Stream<ExportedInstance> ready(List<ExportedInstance> instances, Problems problems) {
        if (instances.stream().filter(ExportedInstance::ready).count() > MAX_ENDPOINTS) {
            problems.add("TooManyEndpoints", "a ServiceEntry holds only the first " + MAX_ENDPOINTS + " instances");
        }
        return instances.stream().filter(ExportedInstance::ready).limit(MAX_ENDPOINTS);
    }

    /** A spec without the endpoints whose addresses are not ready any more. */
    static Map<String, Object> withoutUnready(Map<String, Object> current, List<ExportedInstance> instances) {
        Set<String> ready = instances.stream()
                .filter(ExportedInstance::ready)
                .map(ExportedInstance::address)
                .collect(Collectors.toSet());
        Map<String, Object> spec = new TreeMap<>(current);
        spec.put(
                "endpoints",
                items(current, "endpoints")
                        .filter(item -> item instanceof Map<?, ?> endpoint
                                && ready.contains(String.valueOf(endpoint.get("address"))))
                        .toList());
        return spec;
    }

    static boolean hasEndpoints(Map<String, Object> spec) {
        return items(spec, "endpoints").findAny().isPresent();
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

    private static Map<String, Object> endpoint(
            ExportedInstance exported, String defaultName, Set<String> portNames, boolean hasSidecar) {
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
