package dev.store.server.discovery.request;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Instance;
import dev.store.api.v1.InstanceRef;
import dev.store.api.v1.OutlierPolicy;
import dev.store.api.v1.Port;
import dev.store.api.v1.ServicePolicy;
import dev.store.server.discovery.directory.Instances;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Validates instances and service policies. Every error names the field, its value and what was expected. */
public final class InstanceRequests {
    private static final int PROTOCOL_CHARACTERS = 32;
    private static final long EJECTION_MAX = 3_600_000;
    private static final int SHOWN_CHARACTERS = 100;

    private InstanceRequests() {}

    /** Validates a name of 1 to 128 characters that can be part of a record key. */
    public static String name(String field, String name) {
        boolean valid = !name.isEmpty() && name.length() <= Limits.DISCOVERY_NAME_CHARACTERS;
        for (int i = 0; valid && i < name.length(); i++) {
            valid = isNameCharacter(name.charAt(i));
        }
        if (!valid) {
            throw invalid(
                    field,
                    quote(name),
                    "1 to " + Limits.DISCOVERY_NAME_CHARACTERS + " characters of A-Z a-z 0-9 . _ - : @");
        }
        return name;
    }

    /** Validates a service name. The reserved service of node records is accepted too. */
    public static String service(String field, String name) {
        return name.equals(Instances.NODES) ? name : name(field, name);
    }

    /** Validates the id of an instance, or the name of a node or check. */
    public static void id(String field, String id) {
        if (id.isEmpty() || id.length() > Limits.INSTANCE_ID_CHARACTERS) {
            throw invalid(field, quote(id), "1 to " + Limits.INSTANCE_ID_CHARACTERS + " characters");
        }
        text(field, id, Limits.INSTANCE_ID_CHARACTERS);
    }

    private static boolean isNameCharacter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || "._-:@".indexOf(c) >= 0;
    }

    private static void nameOrEmpty(String field, String name) {
        if (!name.isEmpty()) {
            name(field, name);
        }
    }

    /** Validates a reference to an instance. */
    public static InstanceKey ref(String field, InstanceRef ref) {
        service(field + ".service", ref.getService());
        id(field + ".node", ref.getNode());
        id(field + ".id", ref.getId());
        registration(field + ".registration", ref.getRegistration());
        return InstanceKey.of(ref);
    }

    /** Validates the id that distinguishes one registration of an instance from another. */
    public static String registration(String field, String registration) {
        text(field, registration, Limits.DISCOVERY_NAME_CHARACTERS);
        return registration;
    }

    /** Validates all fields of an instance. */
    public static void instance(Instance instance) {
        service("instance.service", instance.getService());
        id("instance.node", instance.getNode());
        id("instance.id", instance.getId());
        text("instance.host", instance.getHost(), Limits.INSTANCE_ID_CHARACTERS);
        if (Instances.isNode(instance)
                && !Instances.ref(instance).equals(Instances.nodeRef(Instances.host(instance)))) {
            throw invalid(
                    "instance",
                    quote(instance.getNode() + "/" + instance.getId()),
                    "for the record of a node, its name in lower case and the id \"node\"");
        }
        adapterFields("instance.adapter_fields", instance.getAdapterFieldsMap());
        address(instance.getAddress());
        text("instance.version", instance.getVersion(), Limits.DISCOVERY_NAME_CHARACTERS);
        nameOrEmpty("instance.zone", instance.getZone());
        nameOrEmpty("instance.region", instance.getRegion());
        between("instance.weight", instance.getWeight(), 0, Limits.INSTANCE_WEIGHT);
        ports(instance);
        tags(instance);
        metadata(instance);
        if (instance.getTtlMs() != 0) {
            // The servers that the protocol adapters emulate accept longer leases.
            Duration longest = instance.getAdapterFieldsCount() > 0 ? Limits.LEASE_TTL_MAX : Limits.INSTANCE_TTL_MAX;
            between("instance.ttl_ms", instance.getTtlMs(), Limits.LEASE_TTL_MIN.toMillis(), longest.toMillis());
        }
        if (instance.getDeregisterAfterMs() != 0) {
            between(
                    "instance.deregister_after_ms",
                    instance.getDeregisterAfterMs(),
                    1_000,
                    Limits.DEREGISTER_AFTER_MAX.toMillis());
        }
        CheckRequests.checks(instance);
        int bytes = instance.getSerializedSize();
        if (bytes > Limits.INSTANCE_BYTES) {
            throw new StoreException(
                    ErrorCode.TOO_LARGE,
                    "instance: " + bytes + " bytes (expected: at most " + Limits.INSTANCE_BYTES + ")");
        }
    }

    private static void address(String address) {
        boolean valid = !address.isEmpty() && address.length() <= Limits.INSTANCE_ADDRESS_CHARACTERS;
        for (int i = 0; valid && i < address.length(); i++) {
            char c = address.charAt(i);
            valid = c > ' ' && c < 0x7f && c != '/' && c != '"';
        }
        if (!valid) {
            throw invalid(
                    "instance.address",
                    quote(address),
                    "a host name or IP address of 1 to " + Limits.INSTANCE_ADDRESS_CHARACTERS + " characters");
        }
    }

    private static void ports(Instance instance) {
        between("instance.ports", instance.getPortsCount(), 0, Limits.INSTANCE_PORTS);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < instance.getPortsCount(); i++) {
            Port port = instance.getPorts(i);
            String field = "instance.ports[" + i + "]";
            nameOrEmpty(field + ".name", port.getName());
            between(field + ".number", port.getNumber(), 1, 65_535);
            if (!names.add(port.getName())) {
                throw invalid(
                        field + ".name", quote(port.getName()), "a name that is unique among the instance's ports");
            }
            String protocol = port.getProtocol();
            boolean valid = protocol.length() <= PROTOCOL_CHARACTERS;
            for (int at = 0; valid && at < protocol.length(); at++) {
                char c = protocol.charAt(at);
                valid = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || "+-.".indexOf(c) >= 0;
            }
            if (!valid) {
                throw invalid(
                        field + ".protocol",
                        quote(protocol),
                        "at most " + PROTOCOL_CHARACTERS + " characters of a-z 0-9 + - .");
            }
        }
    }

    private static void tags(Instance instance) {
        between("instance.tags", instance.getTagsCount(), 0, Limits.INSTANCE_TAGS);
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < instance.getTagsCount(); i++) {
            String tag = instance.getTags(i);
            String field = "instance.tags[" + i + "]";
            if (tag.isEmpty()) {
                throw invalid(field, "\"\"", "1 to " + Limits.TAG_CHARACTERS + " characters");
            }
            text(field, tag, Limits.TAG_CHARACTERS);
            if (!seen.add(tag)) {
                throw invalid(field, quote(tag), "no duplicate tags");
            }
        }
    }

    private static void metadata(Instance instance) {
        between("instance.metadata", instance.getMetadataCount(), 0, Limits.INSTANCE_METADATA);
        instance.getMetadataMap().forEach((name, value) -> {
            if (name.isEmpty()) {
                throw invalid("instance.metadata", "an empty name", "names of 1 to 128 characters");
            }
            text("instance.metadata name", name, Limits.DISCOVERY_NAME_CHARACTERS);
            text("instance.metadata[" + quote(name) + "]", value, Limits.METADATA_VALUE_CHARACTERS);
        });
    }

    /** Adapters choose the names, and the size of the instance bounds the values. */
    static void adapterFields(String field, Map<String, String> fields) {
        between(field, fields.size(), 0, Limits.INSTANCE_METADATA);
        fields.keySet().forEach(name -> name(field + " name", name));
    }

    /** Validates a service policy. */
    public static void policy(ServicePolicy policy) {
        between("policy.protect_percent", policy.getProtectPercent(), 0, 100);
        between("policy.protect_hold_ms", policy.getProtectHoldMs(), 0, Limits.DEREGISTER_AFTER_MAX.toMillis());
        between("policy.balancing", policy.getBalancingValue(), 0, 6);
        between("policy.zone_min_healthy", policy.getZoneMinHealthy(), 0, 1_000);
        text("policy.default_version", policy.getDefaultVersion(), Limits.DISCOVERY_NAME_CHARACTERS);
        OutlierPolicy outliers = policy.getOutliers();
        between("policy.outliers.consecutive_failures", outliers.getConsecutiveFailures(), -1, 1_000);
        between("policy.outliers.error_percent", outliers.getErrorPercent(), -1, 100);
        if (outliers.getEjectionMs() != 0) {
            between("policy.outliers.ejection_ms", outliers.getEjectionMs(), 100, EJECTION_MAX);
        }
        between("policy.outliers.max_ejected_percent", outliers.getMaxEjectedPercent(), 0, 100);
    }

    /** Validates free text: it has a maximum length and no control characters, which could manipulate a terminal. */
    public static void text(String field, String text, int most) {
        boolean valid = text.length() <= most;
        for (int i = 0; valid && i < text.length(); i++) {
            valid = !Character.isISOControl(text.charAt(i));
        }
        if (!valid) {
            throw invalid(field, quote(text), "at most " + most + " characters, without control characters");
        }
    }

    public static void between(String field, long value, long least, long most) {
        if (value < least || value > most) {
            throw invalid(field, Long.toString(value), least + " to " + most);
        }
    }

    public static StoreException invalid(String field, String value, String expected) {
        return new StoreException(ErrorCode.INVALID_ARGUMENT, field + ": " + value + " (expected: " + expected + ")");
    }

    public static String quote(String text) {
        StringBuilder safe = new StringBuilder("\"");
        for (int i = 0; i < text.length() && i < SHOWN_CHARACTERS; i++) {
            char c = text.charAt(i);
            safe.append(Character.isISOControl(c) ? '?' : c);
        }
        return safe.append(text.length() > SHOWN_CHARACTERS ? "…\"" : "\"").toString();
    }
}
