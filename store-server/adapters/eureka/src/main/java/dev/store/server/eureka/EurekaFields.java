package dev.store.server.eureka;

import dev.store.api.Limits;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceOrBuilder;
import dev.store.server.kernel.json.JsonMappers;
import dev.store.server.kernel.json.LenientJson;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Stores the parts of a Eureka registration for which {@link Instance} has no field. Most are stored as adapter fields
 * (extra name-value pairs of the instance) with the prefix {@code eureka.}. The parts that released versions of Store
 * keep in the instance's metadata stay there, because older members and users' programs read them there.
 */
final class EurekaFields {
    static final String PREFIX = "eureka.";

    static final String STATUS = "status";
    static final String OVERRIDE = "override";
    static final String CURRENT_STATUS = "currentStatus";
    static final String HOST_NAME = "hostName";
    static final String VIP = "vipAddress";
    static final String SECURE_VIP = "secureVipAddress";
    static final String RENEWAL = "renewalIntervalInSecs";
    static final String DATACENTER = "dataCenter";
    static final String COUNTRY = "countryId";
    static final String SID = "sid";
    static final String ACTION = "actionType";
    static final String DIRTY = "lastDirtyTimestamp";
    static final String UPDATED = "lastUpdatedTimestamp";
    static final String SERVICE_UP = "serviceUpTimestamp";

    /** Present if the client sent no {@link #DIRTY}, so that it comes from a member's clock. */
    static final String DIRTY_BY_SERVER = "dirtyByServer";

    /** {@code absent} or {@code empty} if the registration had no usable {@code instanceId}. */
    static final String INSTANCE_ID = "instanceId";

    static final String ABSENT = "absent";

    /** Follows the name of a port field. The value is {@code true} or {@code false}. */
    static final String ENABLED = ".enabled";

    /** The fields that are returned exactly as they were registered, in Eureka's order. */
    static final List<String> VERBATIM = List.of(
            "appGroupName",
            "homePageUrl",
            "statusPageUrl",
            "healthCheckUrl",
            "secureHealthCheckUrl",
            VIP,
            SECURE_VIP,
            "asgName");

    private static final Set<String> IN_METADATA = Set.of(
            STATUS,
            OVERRIDE,
            DIRTY,
            RENEWAL,
            DATACENTER,
            HOST_NAME,
            VIP,
            SECURE_VIP,
            "appGroupName",
            "homePageUrl",
            "statusPageUrl",
            "healthCheckUrl",
            "secureHealthCheckUrl");

    /** A JSON object with the metadata entries that Store's own metadata cannot hold. */
    private static final String OTHER_METADATA = "metadata";

    /** A JSON object with the metadata of {@code AmazonInfo}. */
    private static final String AMAZON_METADATA = "amazonMetadata";

    private static final ObjectMapper JSON = JsonMappers.DEFAULT;
    private static final Pattern ZONE = Pattern.compile("[A-Za-z0-9._:@-]{1," + Limits.DISCOVERY_NAME_CHARACTERS + "}");

    private EurekaFields() {}

    /** Whether the instance was registered through Eureka. */
    static boolean isEureka(InstanceOrBuilder instance) {
        return instance.containsMetadata(PREFIX + STATUS);
    }

    static @Nullable String get(InstanceOrBuilder instance, String field) {
        String value = instance.getMetadataMap().get(PREFIX + field);
        return value != null ? value : instance.getAdapterFieldsMap().get(PREFIX + field);
    }

    static String get(InstanceOrBuilder instance, String field, String fallback) {
        return Objects.requireNonNullElse(get(instance, field), fallback);
    }

    static long number(InstanceOrBuilder instance, String field, long fallback) {
        String text = get(instance, field);
        try {
            return text == null ? fallback : Long.parseLong(text);
        } catch (NumberFormatException e) {
            // Released versions stored some numbers without checking them.
            return fallback;
        }
    }

    /**
     * Sets a field.
     *
     * @param value null removes the field
     */
    static void set(Instance.Builder instance, String field, @Nullable String value) {
        instance.removeMetadata(PREFIX + field).removeAdapterFields(PREFIX + field);
        if (value != null && IN_METADATA.contains(field) && isText(value, Limits.METADATA_VALUE_CHARACTERS)) {
            instance.putMetadata(PREFIX + field, value);
        } else if (value != null) {
            instance.putAdapterFields(PREFIX + field, value);
        }
    }

    static void set(Instance.Builder instance, String field, long value) {
        set(instance, field, Long.toString(value));
    }

    /** The metadata that Eureka's clients see. */
    static Map<String, String> metadata(InstanceOrBuilder instance) {
        Map<String, String> metadata = map(instance, OTHER_METADATA);
        instance.getMetadataMap().forEach((name, value) -> {
            if (!name.startsWith(PREFIX)) {
                metadata.put(name, value);
            }
        });
        return metadata;
    }

    /** Adds or replaces entries. The entries {@code zone}, {@code region} and {@code version} also affect routing. */
    static void putMetadata(Instance.Builder instance, Map<String, String> entries) {
        Map<String, String> other = map(instance, OTHER_METADATA);
        entries.forEach((name, value) -> {
            other.put(name, value);
            if (name.isEmpty() || name.startsWith(PREFIX) || !isText(name, Limits.DISCOVERY_NAME_CHARACTERS)) {
                return;
            }
            if (isText(value, Limits.METADATA_VALUE_CHARACTERS)) {
                other.remove(name);
                instance.putMetadata(name, value);
            } else {
                instance.removeMetadata(name);
            }
            switch (name) {
                case "zone" -> instance.setZone(zone(value));
                case "region" -> instance.setRegion(zone(value));
                case "version" -> instance.setVersion(isText(value, Limits.DISCOVERY_NAME_CHARACTERS) ? value : "");
                default -> {}
            }
        });
        setMap(instance, OTHER_METADATA, other);
    }

    static Map<String, String> amazonMetadata(InstanceOrBuilder instance) {
        return map(instance, AMAZON_METADATA);
    }

    /** The availability zone is the instance's zone, unless its metadata names one. */
    static void setAmazonMetadata(Instance.Builder instance, Map<String, String> entries) {
        setMap(instance, AMAZON_METADATA, entries);
        if (instance.getZone().isEmpty()) {
            instance.setZone(zone(entries.getOrDefault("availability-zone", "")));
        }
    }

    private static void setMap(Instance.Builder instance, String field, Map<String, String> entries) {
        ObjectNode json = JSON.createObjectNode();
        entries.forEach(json::put);
        set(instance, field, entries.isEmpty() ? null : json.toString());
    }

    private static Map<String, String> map(InstanceOrBuilder instance, String field) {
        Map<String, String> entries = new TreeMap<>();
        String json = instance.getAdapterFieldsMap().get(PREFIX + field);
        try {
            if (json != null) {
                JSON.readTree(json)
                        .properties()
                        .forEach(entry -> entries.put(entry.getKey(), LenientJson.text(entry.getValue())));
            }
            return entries;
        } catch (JacksonException e) {
            // A gRPC client can write any text into the field, and that must not break the list for everyone.
            return entries;
        }
    }

    private static String zone(String value) {
        return ZONE.matcher(value).matches() ? value : "";
    }

    private static boolean isText(String text, int maxCharacters) {
        return text.length() <= maxCharacters && text.chars().noneMatch(Character::isISOControl);
    }
}
