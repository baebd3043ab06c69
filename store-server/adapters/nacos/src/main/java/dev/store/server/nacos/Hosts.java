package dev.store.server.nacos;

import com.google.common.primitives.Doubles;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import dev.store.server.kernel.json.JsonMappers;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.node.ObjectNode;

/** Shows Store's instances as the hosts of Nacos, whichever interface has registered them. */
final class Hosts {
    private Hosts() {}

    /**
     * Encodes the instances that callers get. As in Nacos, the list has the unhealthy ones and those of weight 0, but no disabled ones.
     * While the service is protected, the instances that Store still sends calls to are shown as healthy.
     *
     * @param clusters empty for all
     */
    static ByteString list(ResolvedService service, String groupedName, Set<String> clusters, boolean healthyOnly) {
        Set<InstanceRef> spared = service.isProtected()
                ? service.serving().stream()
                        .map(state -> Instances.ref(state.getInstance()))
                        .collect(Collectors.toSet())
                : Set.of();
        ByteString.Output bytes = ByteString.newOutput();
        try (JsonGenerator json = JsonMappers.DEFAULT.createGenerator(bytes)) {
            json.writeStartArray();
            for (InstanceState state : service.instances()) {
                Instance instance = state.getInstance();
                boolean healthy = isHealthy(state) || spared.contains(Instances.ref(instance));
                if (isEnabled(state)
                        && (instance.getPortsCount() > 0 || instance.containsAdapterFields(InstanceForm.CLUSTER))
                        && (healthy || !healthyOnly)
                        && (clusters.isEmpty() || clusters.contains(cluster(instance)))) {
                    json.writeTree(of(state, groupedName).put("healthy", healthy));
                }
                if (bytes.size() > Limits.RESOLVE_BYTES) {
                    throw new StoreException(
                            ErrorCode.RESULT_TOO_LARGE,
                            "instances of " + service.name() + ": more than " + Limits.RESOLVE_BYTES
                                    + " bytes (expected: fewer instances, or less metadata)");
                }
            }
            json.writeEndArray();
        }
        return bytes.toByteString();
    }

    static ObjectNode of(InstanceState state, String groupedName) {
        Instance instance = state.getInstance();
        String id = instance.getAddress() + "#" + port(instance) + "#" + cluster(instance) + "#" + groupedName;
        ObjectNode host = Json.object()
                .put("instanceId", instance.getAdapterFieldsOrDefault(InstanceForm.INSTANCE_ID, id))
                .put("ip", instance.getAddress())
                .put("port", port(instance))
                .put("weight", weight(instance))
                .put("healthy", isHealthy(state))
                .put("enabled", isEnabled(state))
                .put("ephemeral", instance.getTtlMs() > 0 || Instances.isCopy(state))
                .put("clusterName", cluster(instance))
                .put("serviceName", groupedName);
        ObjectNode metadata = host.putObject("metadata");
        if (!instance.getVersion().isEmpty()) {
            metadata.put("version", instance.getVersion());
        }
        overflow(instance).forEach(metadata::put);
        new TreeMap<>(instance.getMetadataMap()).forEach(metadata::put);
        return host;
    }

    static int port(Instance instance) {
        return instance.getPortsCount() == 0 ? 0 : instance.getPorts(0).getNumber();
    }

    static String cluster(Instance instance) {
        return instance.getAdapterFieldsOrDefault(
                InstanceForm.CLUSTER, instance.getZone().isEmpty() ? InstanceForm.DEFAULT_CLUSTER : instance.getZone());
    }

    private static boolean isHealthy(InstanceState state) {
        return state.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL;
    }

    private static boolean isEnabled(InstanceState state) {
        return !state.getInstance().getDraining()
                || (state.getInstance().containsAdapterFields(InstanceForm.LISTED)
                        && !state.getOverride().getDraining()
                        && !state.getNode().getInstance().getDraining());
    }

    /** The exact weight counts only until the weight is changed in another way. */
    private static double weight(Instance instance) {
        if (instance.getDraining() && instance.containsAdapterFields(InstanceForm.LISTED)) {
            return 0;
        }
        int weight = instance.getWeight() == 0 ? Instances.DEFAULT_WEIGHT : instance.getWeight();
        Double exact = Doubles.tryParse(instance.getAdapterFieldsOrDefault(InstanceForm.WEIGHT, ""));
        return exact != null && exact > 0 && InstanceForm.scaled(exact) == weight && Double.isFinite(exact)
                ? exact
                : weight / (double) Instances.DEFAULT_WEIGHT;
    }

    /** Any client can write adapter fields, and one instance must not break the list. */
    private static Map<String, String> overflow(Instance instance) {
        String json = instance.getAdapterFieldsOrDefault(InstanceForm.METADATA, "");
        try {
            return json.isEmpty()
                    ? Map.of()
                    : Fields.ofJson("metadata", json.getBytes(StandardCharsets.UTF_8))
                            .strings();
        } catch (StoreException e) {
            return Map.of();
        }
    }
}
