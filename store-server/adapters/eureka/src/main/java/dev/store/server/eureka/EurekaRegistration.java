package dev.store.server.eureka;

import dev.store.api.Limits;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.server.kernel.json.LenientJson;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * Translates a Eureka registration into a Store instance, without regard to earlier registrations. {@link EurekaWrites}
 * merges the result with the stored instance, if there is one.
 */
final class EurekaRegistration {
    static final String PLAIN = "http";
    static final String SECURE = "https";
    static final String AMAZON = "Amazon";
    static final String AMAZON_CLASS = "com.netflix.appinfo.AmazonInfo";

    /** The allowed datacenter names. Eureka's Java client cannot read a registry that contains any other name. */
    static final Set<String> DATACENTERS = Set.of("MyOwn", AMAZON, "Netflix");

    static final long RENEWAL_SECONDS = 30;

    private static final String AMAZON_ID = "instance-id";
    private static final long LEASE_SECONDS = 90;
    private static final int DEFAULT_PORT = 7001;
    private static final int DEFAULT_SECURE_PORT = 7002;
    private static final int MAX_PORT = 65_535;

    private EurekaRegistration() {}

    /** The service of an application: its name in lower case, as Spring applications are usually named. */
    static String service(String application) {
        return application.toLowerCase(Locale.ROOT);
    }

    /**
     * Reads a registration. The messages for missing fields are Eureka's.
     *
     * @param body as {@link RegistrationParser} returns it
     * @param application the name in the path
     */
    static Instance of(JsonNode body, String application) {
        JsonNode form = body.path("instance");
        if (!form.isObject()) {
            throw EurekaException.badRequest("Missing instance");
        }
        String id = id(form);
        String host = required(form, "hostName", "Missing hostname");
        String address = required(form, "ipAddr", "Missing ip address");
        String name = EurekaInstance.application(required(form, "app", "Missing appName"));
        if (!name.equals(EurekaInstance.application(application))) {
            throw EurekaException.badRequest(
                    "Mismatched appName, expecting " + LenientFields.sanitize(EurekaInstance.application(application))
                            + " but was " + LenientFields.sanitize(name));
        }
        Instance.Builder instance = Instance.newBuilder()
                .setService(service(name))
                .setNode(host)
                .setId(id)
                .setAddress(address);
        if (LenientFields.of(form, "instanceId").isEmpty()) {
            EurekaFields.set(
                    instance, EurekaFields.INSTANCE_ID, form.hasNonNull("instanceId") ? "empty" : EurekaFields.ABSENT);
        }
        EurekaFields.set(instance, EurekaFields.HOST_NAME, host);
        addPort(instance, form, "port", false);
        addPort(instance, form, "securePort", true);
        EurekaFields.putMetadata(instance, metadata(form));
        addDataCenter(instance, form.path("dataCenterInfo"));
        addLease(instance, form.path("leaseInfo"));
        addOtherFields(instance, form);
        return status(form).writeTo(instance).build();
    }

    /** The {@code instanceId}, else the id that Amazon gave to the machine, else the host name. */
    private static String id(JsonNode form) {
        String id = LenientFields.of(form, "instanceId");
        JsonNode dataCenter = form.path("dataCenterInfo");
        if (id.isEmpty() && LenientFields.of(dataCenter, "name").equals(AMAZON)) {
            id = LenientFields.of(dataCenter.path("metadata"), AMAZON_ID);
        }
        return id.isEmpty() ? required(form, "hostName", "Missing instanceId") : id;
    }

    private static StatusState status(JsonNode form) {
        EurekaStatus reported =
                form.hasNonNull("status") ? EurekaStatus.of(LenientFields.of(form, "status")) : EurekaStatus.UP;
        EurekaStatus override = EurekaStatus.UNKNOWN;
        for (Map.Entry<String, JsonNode> field : form.properties()) {
            // Clients send either spelling, or both. The later one counts.
            boolean named =
                    field.getKey().equals("overriddenStatus") || field.getKey().equals("overriddenstatus");
            if (named && !field.getValue().isNull()) {
                override = EurekaStatus.of(LenientFields.of(form, field.getKey()));
            }
        }
        return StatusState.first(reported, override == EurekaStatus.UNKNOWN ? null : override);
    }

    /**
     * Translates one port field. Eureka's clients see the default port number if the registration has none. Clients of
     * other APIs see only the enabled ports that the registration named.
     */
    private static void addPort(Instance.Builder instance, JsonNode form, String field, boolean secure) {
        JsonNode port = form.path(field);
        JsonNode flag = port.path("@enabled");
        boolean enabled = flag.isMissingNode() ? !secure : LenientJson.toBoolean(flag, false);
        long number = port.isObject() && !port.has("$") ? 0 : LenientFields.number(form, field, 0);
        boolean named = port.isObject() ? port.has("$") : form.hasNonNull(field);
        EurekaFields.set(instance, field, named ? number : secure ? DEFAULT_SECURE_PORT : DEFAULT_PORT);
        EurekaFields.set(instance, field + EurekaFields.ENABLED, Boolean.toString(enabled));
        if (enabled && number > MAX_PORT) {
            throw EurekaException.badRequest(field + ": " + number + " (expected: at most " + MAX_PORT + ")");
        }
        if (enabled && number > 0) {
            String name = secure ? SECURE : PLAIN;
            instance.addPorts(
                    Port.newBuilder().setName(name).setNumber((int) number).setProtocol(name));
        }
    }

    private static void addDataCenter(Instance.Builder instance, JsonNode dataCenter) {
        if (!dataCenter.isObject()) {
            throw EurekaException.badRequest("Missing dataCenterInfo");
        }
        String name = required(dataCenter, "name", "Missing dataCenterInfo Name");
        if (!DATACENTERS.contains(name)) {
            throw EurekaException.badRequest("dataCenterInfo.name: \"" + LenientFields.sanitize(name)
                    + "\" (expected: MyOwn, Amazon or Netflix)");
        }
        EurekaFields.set(instance, EurekaFields.DATACENTER, name);
        if (name.equals(AMAZON)) {
            Map<String, String> metadata = metadata(dataCenter);
            metadata.putIfAbsent(AMAZON_ID, instance.getId());
            EurekaFields.setAmazonMetadata(instance, metadata);
        }
    }

    private static void addLease(Instance.Builder instance, JsonNode lease) {
        long seconds = LenientFields.number(lease, "durationInSecs", 0);
        if (seconds > Limits.LEASE_TTL_MAX.toSeconds()) {
            throw EurekaException.badRequest("leaseInfo.durationInSecs: " + seconds + " (expected: at most "
                    + Limits.LEASE_TTL_MAX.toSeconds() + ")");
        }
        instance.setTtlMs(
                Duration.ofSeconds(seconds > 0 ? seconds : LEASE_SECONDS).toMillis());
        long renewal = LenientFields.number(lease, EurekaFields.RENEWAL, 0);
        EurekaFields.set(instance, EurekaFields.RENEWAL, renewal > 0 ? Long.toString(renewal) : null);
    }

    private static void addOtherFields(Instance.Builder instance, JsonNode form) {
        for (String field : EurekaFields.VERBATIM) {
            EurekaFields.set(instance, field, form.hasNonNull(field) ? LenientFields.of(form, field) : null);
        }
        String sid = LenientFields.of(form, EurekaFields.SID);
        if (form.hasNonNull(EurekaFields.SID) && !sid.equals("na") && !sid.equals("unknown")) {
            EurekaFields.set(instance, EurekaFields.SID, sid);
        }
        if (form.hasNonNull(EurekaFields.COUNTRY)) {
            EurekaFields.set(instance, EurekaFields.COUNTRY, LenientFields.number(form, EurekaFields.COUNTRY, 0));
        }
        if (form.hasNonNull(EurekaFields.DIRTY)) {
            EurekaFields.set(instance, EurekaFields.DIRTY, LenientFields.timestamp(form, EurekaFields.DIRTY));
        }
    }

    /** The field {@code metadata}, without the type marker that Eureka's Java client adds. */
    private static Map<String, String> metadata(JsonNode parent) {
        JsonNode map = parent.path("metadata");
        Map<String, String> entries = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            entries.put(entry.getKey(), entry.getValue().isNull() ? "null" : LenientFields.of(map, entry.getKey()));
        }
        entries.remove("@class");
        return entries;
    }

    private static String required(JsonNode form, String field, String missing) {
        String text = LenientFields.of(form, field);
        if (text.isEmpty()) {
            throw EurekaException.badRequest(missing);
        }
        return text;
    }
}
