package dev.store.server.consul.model;

import dev.store.api.Limits;
import dev.store.api.v1.Check;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceOrBuilder;
import dev.store.api.v1.InstanceState;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.directory.ResolvedService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders the checks of an instance or of a node record in Consul's JSON format. */
public final class ConsulCheckJson {
    public static final String EXPIRED = "TTL expired";

    /** Consul's order: by node, then by id, without regard to letter case. */
    public static final Comparator<JsonNode> ORDER = Comparator.comparing(
                    (JsonNode check) -> check.path("Node").asString(), String.CASE_INSENSITIVE_ORDER)
            .thenComparing(ConsulCheckJson::id, String.CASE_INSENSITIVE_ORDER);

    private static final Pattern SIZE = Pattern.compile("[0-9]{1,9}");

    private final InstanceState state;
    private final Instance instance;
    private final boolean ofNode;

    private ConsulCheckJson(InstanceState state) {
        this.state = state;
        this.instance = state.getInstance();
        this.ofNode = Instances.isNode(instance);
    }

    /** The checks of the instance itself, including its maintenance mode, in the order of their ids. */
    public static List<ObjectNode> of(InstanceState state) {
        return new ConsulCheckJson(state).all();
    }

    public static String id(JsonNode check) {
        return check.path("CheckID").asString();
    }

    /** The id of the check that stands for the maintenance mode of an instance or node. */
    public static String maintenanceId(InstanceOrBuilder instance) {
        return instance.getService().equals(Instances.NODES)
                ? "_node_maintenance"
                : "_service_maintenance:" + instance.getId();
    }

    /** Whether the instance needs heartbeats and has missed them. */
    public static boolean hasExpired(InstanceState state) {
        return state.getInstance().getTtlMs() > 0
                && state.getChecks(0).getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL;
    }

    /** The limit of a check's output, in bytes. */
    public static int outputMax(Check check) {
        String stored = check.getAdapterFieldsOrDefault(StoredFields.CHECK_OUTPUT_MAX, "");
        return SIZE.matcher(stored).matches()
                ? Math.min(Limits.CHECK_OUTPUT_BYTES, Integer.parseInt(stored))
                : Limits.CHECK_OUTPUT_BYTES;
    }

    static ObjectNode serfHealth(String node, long index) {
        return json(node, Nodes.CHECK, "Serf Health Status", HealthStatus.HEALTH_STATUS_PASSING)
                .put("Output", "Agent alive and reachable")
                .put("CreateIndex", index)
                .put("ModifyIndex", index);
    }

    /** Describes where a service's calls go. Its index rises with each change of the instances that get them. */
    public static ObjectNode routing(String node, ResolvedService service) {
        return json(
                        node,
                        "_routing:" + service.name(),
                        "Routing of service '" + service.name() + "'",
                        HealthStatus.HEALTH_STATUS_PASSING)
                .put(
                        "Output",
                        service.failsOver()
                                ? service.failover().getReason()
                                : "calls go to version " + service.policy().getDefaultVersion())
                .put("CreateIndex", 1)
                .put("ModifyIndex", service.revision());
    }

    private List<ObjectNode> all() {
        List<ObjectNode> checks = new ArrayList<>();
        // The check states are in the order of the definitions, after the state of the heartbeat.
        int first = state.getChecksCount() - instance.getChecksCount();
        boolean heartbeatShown = false;
        for (int i = 0; i < instance.getChecksCount(); i++) {
            Check check = instance.getChecks(i);
            boolean byHeartbeat = check.hasReported() && check.getReported().getTtlMs() == 0;
            ObjectNode json = check(check, state.getChecks(first + i));
            heartbeatShown |= byHeartbeat;
            checks.add(
                    byHeartbeat && hasExpired(state)
                            ? json.put("Status", "critical").put("Output", EXPIRED)
                            : json);
        }
        if (instance.getTtlMs() > 0 && !heartbeatShown) {
            checks.add(own(
                            CheckTranslator.defaultId(instance.getId(), 0, 1),
                            defaultName(),
                            state.getChecks(0).getStatus())
                    .put("Output", hasExpired(state) ? EXPIRED : "")
                    .put("Type", "ttl"));
        }
        if (instance.getDraining() && !state.getDrainedByNode()) {
            String reason = "Maintenance mode is enabled for this " + (ofNode ? "node" : "service")
                    + ", but no reason was provided. This is a default message.";
            String name = (ofNode ? "Node" : "Service") + " Maintenance Mode";
            checks.add(own(maintenanceId(instance), name, HealthStatus.HEALTH_STATUS_CRITICAL)
                    .put("Notes", instance.getMetadataOrDefault(StoredFields.REASON, reason))
                    .put("Type", "maintenance"));
        }
        checks.sort(ORDER);
        return checks;
    }

    private ObjectNode check(Check check, CheckState result) {
        Map<String, String> fields = check.getAdapterFieldsMap();
        String name = fields.getOrDefault(StoredFields.CHECK_NAME, ofNode ? check.getName() : defaultName());
        String output = result.getModRevision() == 0 ? "" : result.getOutput();
        ObjectNode json = own(StoredFields.checkId(check.getName()), name, result.getStatus())
                .put("Notes", fields.getOrDefault(StoredFields.CHECK_NOTES, ""))
                .put(
                        "Output",
                        check.hasReported() ? output : output.substring(0, Math.min(output.length(), outputMax(check))))
                .put("Type", fields.getOrDefault(StoredFields.CHECK_TYPE, type(check)))
                .put("ModifyIndex", Math.max(state.getModRevision(), result.getModRevision()));
        JsonNode definition = StoredFields.object(fields, StoredFields.CHECK_DEFINITION);
        return definition.isObject() ? json.set("Definition", definition) : json;
    }

    private String defaultName() {
        return "Service '" + instance.getService() + "' check";
    }

    private ObjectNode own(String id, String name, HealthStatus status) {
        Instance node = state.hasNode() ? state.getNode().getInstance() : instance;
        ObjectNode json = json(Instances.host(node), id, name, status);
        if (!ofNode) {
            json.put("ServiceID", instance.getId())
                    .put("ServiceName", instance.getService())
                    .set("ServiceTags", ConsulJson.array(ConsulInstanceJson.tags(instance)));
        }
        return json.put("CreateIndex", state.getCreateRevision()).put("ModifyIndex", state.getModRevision());
    }

    private static ObjectNode json(String node, String id, String name, HealthStatus status) {
        ObjectNode json = ConsulJson.object()
                .put("Node", node)
                .put("CheckID", id)
                .put("Name", name)
                .put("Status", statusName(status))
                .put("Notes", "")
                .put("Output", "")
                .put("ServiceID", "")
                .put("ServiceName", "");
        json.putArray("ServiceTags");
        json.put("Type", "").putObject("Definition");
        return json;
    }

    public static String statusName(HealthStatus status) {
        return switch (status) {
            case HEALTH_STATUS_PASSING -> "passing";
            case HEALTH_STATUS_WARNING -> "warning";
            default -> "critical";
        };
    }

    private static String type(Check check) {
        return switch (check.getKindCase()) {
            case HTTP -> "http";
            case TCP -> "tcp";
            case GRPC -> "grpc";
            case ALIAS -> "alias";
            default -> "ttl";
        };
    }
}
