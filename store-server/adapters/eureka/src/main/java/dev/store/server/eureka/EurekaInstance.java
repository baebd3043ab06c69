package dev.store.server.eureka;

import dev.store.api.v1.CheckState;
import dev.store.api.v1.HealthStatus;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.InstanceState;
import dev.store.api.v1.Port;
import dev.store.server.discovery.directory.Instances;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * An instance as Eureka shows it, whichever API it was registered through.
 *
 * @param isProtected whether so many instances of the service are unhealthy that all of them receive traffic; this is
 *     Store's form of Eureka's self-preservation
 */
record EurekaInstance(InstanceState state, boolean isProtected) {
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

    /** The id within the application. Other interfaces and other regions allow the same id again, so their ids include the node. */
    String id() {
        Instance instance = instance();
        return EurekaFields.isEureka(instance) && !Instances.isCopy(state)
                ? instance.getId()
                : instance.getNode() + ":" + instance.getId();
    }

    InstanceRef ref() {
        return Instances.ref(instance());
    }

    /** The status by Eureka's rules, except that an instance with an expired lease or a failed check is never {@code UP}. */
    EurekaStatus status() {
        EurekaStatus status = StatusState.of(instance()).shown();
        if (status != EurekaStatus.UP || state.getStatus() != HealthStatus.HEALTH_STATUS_CRITICAL) {
            return status;
        }
        // Self-preservation: if nearly all leases expire, the network is the likelier cause.
        return isProtected && onlyLeaseExpired() ? EurekaStatus.UP : EurekaStatus.DOWN;
    }

    private boolean onlyLeaseExpired() {
        for (CheckState check : state.getChecksList()) {
            if (check.getStatus() == HealthStatus.HEALTH_STATUS_CRITICAL
                    && (check.getNeverWell() || !check.getName().equals(HEARTBEAT))) {
                return false;
            }
        }
        return true;
    }

    /** Whether the name is in the comma-separated list of virtual addresses. For other interfaces and for a standby, that is the service's name. */
    boolean hasVip(String name, boolean secure) {
        if (!EurekaFields.isEureka(instance()) || (!secure && Instances.isStandby(state))) {
            return !secure && instance().getService().equalsIgnoreCase(name);
        }
        String own = EurekaFields.get(instance(), secure ? EurekaFields.SECURE_VIP : EurekaFields.VIP, "");
        return Instances.isStandby(state)
                ? !own.isEmpty() && instance().getService().equalsIgnoreCase(name)
                : List.of(own.split(",", -1)).contains(name);
    }

    /** Includes each name for which {@link #hasVip} holds, in lower case. */
    static Stream<String> vips(InstanceState state) {
        Instance instance = state.getInstance();
        return Stream.of(
                        instance.getService(),
                        EurekaFields.get(instance, EurekaFields.VIP, ""),
                        EurekaFields.get(instance, EurekaFields.SECURE_VIP, ""))
                .flatMap(names -> Stream.of(names.toLowerCase(Locale.ROOT).split(",", -1)));
    }

    ObjectNode json() {
        return json(MODIFIED.equals(EurekaFields.get(instance(), EurekaFields.ACTION)) ? MODIFIED : ADDED);
    }

    /**
     * The instance in Eureka's format.
     *
     * @param action the value of {@code actionType}
     */
    ObjectNode json(String action) {
        Instance instance = instance();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        String missingId = Instances.isCopy(state) ? null : EurekaFields.get(instance, EurekaFields.INSTANCE_ID);
        if (!EurekaFields.ABSENT.equals(missingId)) {
            json.put("instanceId", missingId == null ? id() : "");
        }
        json.put("hostName", EurekaFields.get(instance, EurekaFields.HOST_NAME, instance.getAddress()))
                .put("app", application(instance.getService()))
                .put("ipAddr", instance.getAddress());
        putIfPresent(json, EurekaFields.SID);
        EurekaStatus override = StatusState.of(instance).override();
        json.put("status", status().name())
                .put("overriddenStatus", (override == null ? EurekaStatus.UNKNOWN : override).name());
        putPort(json, "port", false);
        putPort(json, "securePort", true);
        json.put(EurekaFields.COUNTRY, (int) EurekaFields.number(instance, EurekaFields.COUNTRY, 1));
        putDataCenter(json);
        long changed = Math.max(
                EurekaFields.number(instance, EurekaFields.UPDATED, 0),
                Math.max(state.getSinceMs(), state.getRegisteredAtMs()));
        putLease(json, changed, action.equals(DELETED));
        putMetadata(json, EurekaFields.metadata(instance));
        EurekaFields.VERBATIM.forEach(field -> putIfPresent(json, field));
        if (!EurekaFields.isEureka(instance) || Instances.isStandby(state)) {
            json.put(EurekaFields.VIP, instance.getService());
        }
        if (json.has(EurekaFields.SECURE_VIP) && Instances.isStandby(state)) {
            json.put(EurekaFields.SECURE_VIP, instance.getService());
        }
        return json.put("isCoordinatingDiscoveryServer", "false")
                .put(EurekaFields.UPDATED, Long.toString(changed))
                .put(EurekaFields.DIRTY, Long.toString(EurekaFields.number(instance, EurekaFields.DIRTY, changed)))
                .put(EurekaFields.ACTION, action);
    }

    private void putIfPresent(ObjectNode json, String field) {
        String value = EurekaFields.get(instance(), field);
        if (value != null) {
            json.put(field, value);
        }
    }

    private void putPort(ObjectNode json, String field, boolean secure) {
        int number = 0;
        for (Port port : instance().getPortsList()) {
            boolean isSecure = port.getProtocol().equals(EurekaRegistration.SECURE)
                    || port.getName().equals(EurekaRegistration.SECURE);
            if (number == 0 && isSecure == secure) {
                number = port.getNumber();
            }
        }
        String enabled = EurekaFields.get(instance(), field + EurekaFields.ENABLED);
        json.putObject(field)
                .put("$", (int) EurekaFields.number(instance(), field, number))
                .put("@enabled", Boolean.toString(enabled == null ? number != 0 : Boolean.parseBoolean(enabled)));
    }

    private void putDataCenter(ObjectNode json) {
        String name = EurekaFields.get(instance(), EurekaFields.DATACENTER, "");
        ObjectNode dataCenter = json.putObject("dataCenterInfo");
        if (name.equals(EurekaRegistration.AMAZON)) {
            ObjectNode metadata = dataCenter
                    .put("@class", EurekaRegistration.AMAZON_CLASS)
                    .put("name", name)
                    .putObject("metadata");
            EurekaFields.amazonMetadata(instance()).forEach(metadata::put);
            if (Instances.sourceRegion(state).isPresent()) {
                // A client derives the region from the zone, and would not call this instance if it also fetches that
                // region.
                metadata.remove("availability-zone");
            }
        } else {
            dataCenter
                    .put("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo")
                    .put("name", EurekaRegistration.DATACENTERS.contains(name) ? name : "MyOwn");
        }
    }

    private void putLease(ObjectNode json, long changed, boolean deleted) {
        json.putObject("leaseInfo")
                .put(EurekaFields.RENEWAL, (int)
                        EurekaFields.number(instance(), EurekaFields.RENEWAL, EurekaRegistration.RENEWAL_SECONDS))
                .put("durationInSecs", instance().getTtlMs() / 1_000)
                .put("registrationTimestamp", state.getRegisteredAtMs())
                .put("lastRenewalTimestamp", changed)
                .put("evictionTimestamp", deleted ? changed : 0)
                .put(
                        EurekaFields.SERVICE_UP,
                        EurekaFields.number(instance(), EurekaFields.SERVICE_UP, state.getRegisteredAtMs()));
    }

    private static void putMetadata(ObjectNode json, Map<String, String> entries) {
        ObjectNode metadata = json.putObject("metadata");
        entries.forEach(metadata::put);
        if (entries.isEmpty()) {
            metadata.put("@class", "java.util.Collections$EmptyMap");
        }
    }
}
