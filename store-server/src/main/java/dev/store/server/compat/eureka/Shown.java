package dev.store.server.compat.eureka;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.server.core.records.Instances;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * An instance as Eureka shows it, whichever interface registered it.
 *
 * @param isProtected whether the service is protected, which is Store's form of self-preservation
 */
record Shown(InstanceState state, boolean isProtected) {
    static final String ADDED = "ADDED";
    static final String MODIFIED = "MODIFIED";
    static final String DELETED = "DELETED";

    private static final String HEARTBEAT = "heartbeat";

    static String application(String service) {
        return service.toUpperCase(Locale.ROOT);
    }

    Instance instance() {
        return state.getInstance();
    }

    /** The id within the application. Other interfaces allow the same id on several nodes, so their ids include the node. */
    String id() {
        Instance instance = instance();
        return Fields.isEureka(instance) ? instance.getId() : instance.getNode() + ":" + instance.getId();
    }

    InstanceRef ref() {
        return Instances.ref(instance());
    }

    /** The status by Eureka's rules, except that an instance with an expired lease or a failed check is never {@code UP}. */
    Status status() {
        Status status = StatusState.of(instance()).shown();
        if (status != Status.UP || state.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL) {
            return status;
        }
        // Self-preservation: if nearly all leases expire, the network is the likelier cause.
        return isProtected && onlyLeaseExpired() ? Status.UP : Status.DOWN;
    }

    private boolean onlyLeaseExpired() {
        for (CheckState check : state.getChecksList()) {
            if (check.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL
                    && !check.getName().equals(HEARTBEAT)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the name is in the comma-separated list of virtual addresses. For other interfaces, that is the service's name. */
    boolean hasVip(String name, boolean secure) {
        if (!Fields.isEureka(instance())) {
            return !secure && instance().getService().equalsIgnoreCase(name);
        }
        return List.of(Fields.get(instance(), secure ? Fields.SECURE_VIP : Fields.VIP, "")
                        .split(",", -1))
                .contains(name);
    }

    ObjectNode json() {
        return json(MODIFIED.equals(Fields.get(instance(), Fields.ACTION)) ? MODIFIED : ADDED);
    }

    /**
     * The instance in Eureka's format.
     *
     * @param action the value of {@code actionType}
     */
    ObjectNode json(String action) {
        Instance instance = instance();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        String missingId = Fields.get(instance, Fields.INSTANCE_ID);
        if (!Fields.ABSENT.equals(missingId)) {
            json.put("instanceId", missingId == null ? id() : "");
        }
        json.put("hostName", Fields.get(instance, Fields.HOST_NAME, instance.getAddress()))
                .put("app", application(instance.getService()))
                .put("ipAddr", instance.getAddress());
        putIfPresent(json, Fields.SID);
        Status override = StatusState.of(instance).override();
        json.put("status", status().name())
                .put("overriddenStatus", (override == null ? Status.UNKNOWN : override).name());
        putPort(json, "port", false);
        putPort(json, "securePort", true);
        json.put(Fields.COUNTRY, (int) Fields.number(instance, Fields.COUNTRY, 1));
        putDataCenter(json);
        long changed = Math.max(
                Fields.number(instance, Fields.UPDATED, 0), Math.max(state.getSinceMs(), state.getRegisteredAtMs()));
        putLease(json, changed, action.equals(DELETED));
        putMetadata(json, Fields.metadata(instance));
        Fields.VERBATIM.forEach(field -> putIfPresent(json, field));
        if (!Fields.isEureka(instance)) {
            json.put(Fields.VIP, instance.getService());
        }
        return json.put("isCoordinatingDiscoveryServer", "false")
                .put(Fields.UPDATED, Long.toString(changed))
                .put(Fields.DIRTY, Long.toString(Fields.number(instance, Fields.DIRTY, changed)))
                .put(Fields.ACTION, action);
    }

    private void putIfPresent(ObjectNode json, String field) {
        String value = Fields.get(instance(), field);
        if (value != null) {
            json.put(field, value);
        }
    }

    private void putPort(ObjectNode json, String field, boolean secure) {
        int number = 0;
        for (Port port : instance().getPortsList()) {
            boolean isSecure = port.getProtocol().equals(Registration.SECURE)
                    || port.getName().equals(Registration.SECURE);
            if (number == 0 && isSecure == secure) {
                number = port.getNumber();
            }
        }
        String enabled = Fields.get(instance(), field + Fields.ENABLED);
        json.putObject(field)
                .put("$", (int) Fields.number(instance(), field, number))
                .put("@enabled", Boolean.toString(enabled == null ? number != 0 : Boolean.parseBoolean(enabled)));
    }

    private void putDataCenter(ObjectNode json) {
        String name = Fields.get(instance(), Fields.DATACENTER, "");
        ObjectNode dataCenter = json.putObject("dataCenterInfo");
        if (name.equals(Registration.AMAZON)) {
            ObjectNode metadata = dataCenter
                    .put("@class", Registration.AMAZON_CLASS)
                    .put("name", name)
                    .putObject("metadata");
            Fields.amazonMetadata(instance()).forEach(metadata::put);
        } else {
            dataCenter
                    .put("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo")
                    .put("name", Registration.DATACENTERS.contains(name) ? name : "MyOwn");
        }
    }

    private void putLease(ObjectNode json, long changed, boolean deleted) {
        json.putObject("leaseInfo")
                .put(Fields.RENEWAL, (int) Fields.number(instance(), Fields.RENEWAL, Registration.RENEWAL_SECONDS))
                .put("durationInSecs", instance().getTtlMs() / 1_000)
                .put("registrationTimestamp", state.getRegisteredAtMs())
                .put("lastRenewalTimestamp", changed)
                .put("evictionTimestamp", deleted ? changed : 0)
                .put(Fields.SERVICE_UP, Fields.number(instance(), Fields.SERVICE_UP, state.getRegisteredAtMs()));
    }

    private static void putMetadata(ObjectNode json, Map<String, String> entries) {
        ObjectNode metadata = json.putObject("metadata");
        entries.forEach(metadata::put);
        if (entries.isEmpty()) {
            metadata.put("@class", "java.util.Collections$EmptyMap");
        }
    }
}
