package dev.store.kubernetes;

import com.google.common.net.InetAddresses;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Maps a Store service to the spec of an Istio ServiceEntry. */
final class ServiceEntryMapping {
    /** The limit in Istio's CRD. */
    private static final int MAX_ENDPOINTS = 4_096;

    private static final int DEFAULT_WEIGHT = 100;

    private ServiceEntryMapping() {}

    /**
     * Builds the spec. Istio's endpoints have no health, so only ready instances are listed.
     *
     * @param currentPorts the ports of the existing entry, which stay while the service has no instances
     */
    static Map<String, Object> spec(
            String host,
            boolean meshInternal,
            List<ExportedInstance> instances,
            List<Map<String, Object>> currentPorts,
            Problems problems) {
        Map<String, Integer> published = new HashMap<>();
        for (Map<String, Object> port : currentPorts) {
            if (port.get("name") instanceof String name && port.get("number") instanceof Integer number) {
                published.put(name, number);
            }
        }
        List<Port> ports =
                ExportedInstance.servicePorts(instances, published, port -> String.valueOf(port.getNumber()), problems);
        Set<String> portNames = ports.stream().map(Port::getName).collect(Collectors.toSet());
        List<ExportedInstance> ready =
                instances.stream().filter(ExportedInstance::ready).toList();
        if (ready.size() > MAX_ENDPOINTS) {
            problems.add("TooManyEndpoints", "a ServiceEntry holds only the first " + MAX_ENDPOINTS + " instances");
            ready = ready.subList(0, MAX_ENDPOINTS);
        }
        // The CRD accepts a host name under STATIC, but only DNS resolves it.
        boolean onlyIps = ready.stream().map(ExportedInstance::address).allMatch(InetAddresses::isInetAddress);
        return Map.of(
                "hosts",
                List.of(host),
                "location",
                meshInternal ? "MESH_INTERNAL" : "MESH_EXTERNAL",
                "resolution",
                onlyIps ? "STATIC" : "DNS",
                "ports",
                ports.isEmpty()
                        ? currentPorts
                        : ports.stream().map(ServiceEntryMapping::port).toList(),
                "endpoints",
                ready.stream().map(instance -> endpoint(instance, portNames)).toList());
    }

    private static Map<String, Object> port(Port port) {
        String declared = port.getProtocol().isEmpty() ? port.getName() : port.getProtocol();
        String protocol =
                switch (declared) {
                    case "http", "https", "http2", "grpc", "tls", "mongo", "udp" -> declared.toUpperCase(Locale.ROOT);
                    case "h2c" -> "HTTP2";
                    default -> "TCP";
                };
        return Map.of("name", port.getName(), "number", port.getNumber(), "protocol", protocol);
    }

    private static Map<String, Object> endpoint(ExportedInstance exported, Set<String> portNames) {
        Instance instance = exported.instance();
        Map<String, Object> endpoint = new TreeMap<>();
        endpoint.put("address", exported.address());
        endpoint.put("weight", instance.getWeight() == 0 ? DEFAULT_WEIGHT : instance.getWeight());
        endpoint.put(
                "ports",
                exported.ports().stream()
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
