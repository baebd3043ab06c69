package dev.store.server.nacos;

import com.google.common.base.Splitter;
import com.google.common.primitives.Doubles;
import dev.store.api.Limits;
import dev.store.api.nacos.NacosNames;
import dev.store.api.v1.Instance;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.request.InstanceKey;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** An instance as a client describes it. */
record InstanceForm(ServiceId service, Fields fields) {
    static final String DEFAULT_CLUSTER = "DEFAULT";

    // The adapter fields. Only the first is always present.
    static final String CLUSTER = "nacos.cluster";
    static final String WEIGHT = "nacos.weight";
    static final String INSTANCE_ID = "nacos.instance-id";
    /** The grouped name of a service whose name has the long form. */
    static final String SERVICE = "nacos.service";
    /** The metadata that exceeds Store's limits, as JSON. */
    static final String METADATA = "nacos.metadata";
    /** Present if the instance drains only because its weight is 0. */
    static final String LISTED = "nacos.listed";
    /** A hash of what the client sent, by which a repeated registration is recognized. */
    static final String FINGERPRINT = "nacos.fingerprint";

    /** The check that shows {@code healthy}. */
    static final String CHECK = "nacos";

    private static final double MAX_WEIGHT = 10_000;
    private static final Pattern ZONE = Pattern.compile("[\\w.:@-]{1,128}");

    String cluster() {
        String cluster = fields.text("clusterName", "cluster");
        return cluster.isEmpty()
                ? DEFAULT_CLUSTER
                : Fields.name("clusterName", cluster, Limits.DISCOVERY_NAME_CHARACTERS);
    }

    /** Dubbo's consumers have port 0. */
    int port() {
        return fields.number("port", -1, 0, 65_535);
    }

    InstanceKey key() {
        return new InstanceKey(
                service.key().service(),
                Fields.name("ip", fields.text("ip"), Limits.INSTANCE_ADDRESS_CHARACTERS),
                port() + "#" + cluster());
    }

    boolean isEphemeral() {
        return fields.flag("ephemeral", true);
    }

    boolean isHealthy() {
        return fields.flag("healthy", true);
    }

    boolean hasEnabled() {
        return fields.has("enabled") || fields.has("enable");
    }

    boolean isEnabled() {
        return fields.flag("enabled", fields.flag("enable", true));
    }

    double weight() {
        Double weight = fields.has("weight") ? Doubles.tryParse(fields.text("weight")) : Double.valueOf(1);
        if (weight == null || !(weight >= 0 && weight <= MAX_WEIGHT)) {
            throw Fields.invalid("weight", fields.text("weight"), "0 to 10000");
        }
        return weight;
    }

    /** Store reads a weight of 0 as its default, so such an instance drains instead. */
    static int scaled(double weight) {
        return (int) Math.max(1, Math.round(weight * Instances.DEFAULT_WEIGHT));
    }

    /** Scripts may write {@code a=1,b=2} instead of JSON. */
    Map<String, String> metadata() {
        String text = fields.node().path("metadata").isString()
                ? fields.text("metadata").strip()
                : "";
        if (text.isEmpty() || text.startsWith("{") || text.equals("null")) {
            return fields.object("metadata").strings();
        }
        try {
            return new TreeMap<>(Splitter.on(',').withKeyValueSeparator('=').split(text));
        } catch (IllegalArgumentException e) {
            throw Fields.invalid("metadata", text, "a JSON object, or NAME=VALUE separated by commas");
        }
    }

    /** The instance without a time to live and without checks. */
    Instance.Builder toInstance() {
        InstanceKey key = key();
        double weight = weight();
        Instance.Builder instance = Instance.newBuilder()
                .setService(key.service())
                .setNode(key.node())
                .setId(key.id())
                .setAddress(key.node())
                .setWeight(weight == 0 ? Instances.DEFAULT_WEIGHT : scaled(weight))
                .setDraining(!isEnabled() || weight == 0)
                .putAdapterFields(CLUSTER, cluster());
        if (port() != 0) {
            instance.addPortsBuilder().setNumber(port());
        }
        if (!cluster().equals(DEFAULT_CLUSTER) && ZONE.matcher(cluster()).matches()) {
            instance.setZone(cluster());
        }
        if (weight != instance.getWeight() / (double) Instances.DEFAULT_WEIGHT) {
            instance.putAdapterFields(WEIGHT, Double.toString(weight));
        }
        if (weight == 0 && isEnabled()) {
            instance.putAdapterFields(LISTED, "true");
        }
        if (fields.has("instanceId")) {
            instance.putAdapterFields(INSTANCE_ID, fields.text("instanceId"));
        }
        if (!NacosNames.groupedName(key.service()).equals(service.groupedName())) {
            instance.putAdapterFields(SERVICE, service.groupedName());
        }
        putMetadata(instance);
        return instance;
    }

    private void putMetadata(Instance.Builder instance) {
        Map<String, String> rest = new TreeMap<>();
        metadata().forEach((name, value) -> {
            if (!name.isEmpty()
                    && fits(name, Limits.DISCOVERY_NAME_CHARACTERS)
                    && fits(value, Limits.METADATA_VALUE_CHARACTERS)
                    && instance.getMetadataCount() < Limits.INSTANCE_METADATA) {
                instance.putMetadata(name, value);
            } else {
                rest.put(name, value);
            }
        });
        if (!rest.isEmpty()) {
            instance.putAdapterFields(METADATA, Json.bytes(rest).toStringUtf8());
        }
        String version = instance.getMetadataOrDefault("version", "");
        if (fits(version, Limits.DISCOVERY_NAME_CHARACTERS)) {
            instance.setVersion(version);
        }
    }

    private static boolean fits(String text, int maxCharacters) {
        return text.length() <= maxCharacters && text.chars().noneMatch(Character::isISOControl);
    }
}
