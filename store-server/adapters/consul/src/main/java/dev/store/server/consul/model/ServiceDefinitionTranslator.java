package dev.store.server.consul.model;

import dev.store.api.Limits;
import dev.store.api.v1.Instance;
import dev.store.api.v1.Port;
import dev.store.server.consul.protocol.ConsulException;
import dev.store.server.consul.protocol.ConsulJson;
import dev.store.server.discovery.directory.Instances;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Translates a Consul service definition, without its checks, into an instance of the registry. */
public final class ServiceDefinitionTranslator {
    private static final String COMMON =
            "ID Tags Address TaggedAddresses Meta Port Weights EnableTagOverride Connect Namespace Partition";
    private static final Set<String> AGENT_FIELDS = ConsulJson.names(COMMON + " Name Check Checks Token");
    private static final Set<String> CATALOG_FIELDS =
            ConsulJson.names(COMMON + " Service Check Checks Datacenter ContentHash CreateIndex ModifyIndex");
    private static final Set<String> WEIGHT_FIELDS = ConsulJson.names("Passing Warning");
    private static final Set<String> CONNECT_FIELDS = ConsulJson.names("Native");
    private static final Set<String> ADDRESS_FIELDS = ConsulJson.names("Address Port");
    private static final Set<String> UNSPECIFIED_ADDRESSES = Set.of("0.0.0.0", "::", "[::]");
    private static final Set<String> PROTOCOLS = Set.of("http", "https", "http2", "h2c", "grpc", "grpcs", "tcp");
    private static final List<String> PROTOCOL_TAGS = List.of("grpcs", "grpc", "http2", "https");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:@-]{1," + Limits.DISCOVERY_NAME_CHARACTERS + "}");
    private static final int WEIGHT_MAX = 65_535;
    private static final int PORT_MAX = 65_535;

    private ServiceDefinitionTranslator() {}

    /** Whether the registry accepts this service name. */
    public static boolean isName(String service) {
        return NAME.matcher(service).matches();
    }

    /** The name of the service; fails if there is none. */
    public static String name(JsonNode service, String field) {
        String name = ConsulJson.text(service, field);
        if (name.isEmpty()) {
            throw ConsulException.badRequest("Missing service name");
        }
        return name;
    }

    /**
     * Translates a service of {@code agent/service/register}. Its Consul node is the caller's host. Its node in the
     * registry is its address, which keeps equal ids on different hosts apart.
     */
    public static Instance ofAgent(JsonNode service, String caller) {
        ConsulJson.requireKnown(service, AGENT_FIELDS);
        Instance.Builder instance = common(service, "Name", caller);
        weights(instance, service);
        return instance.setNode(instance.getAddress())
                .setHost(instance.getAddress().equals(caller) ? "" : caller)
                .putAdapterFields(StoredFields.SOURCE, StoredFields.AGENT)
                .build();
    }

    /** Translates a service of {@code catalog/register}. */
    public static Instance ofCatalog(JsonNode service, String node, String nodeAddress) {
        ConsulJson.requireKnown(service, CATALOG_FIELDS);
        Instance.Builder instance = common(service, "Service", nodeAddress);
        // Go's client always sends weights, and they are zero unless its caller has set them.
        if (!ConsulJson.isZero(ConsulJson.objectField(service, "Weights"))) {
            weights(instance, service);
        }
        return instance.setNode(node)
                .putAdapterFields(StoredFields.SOURCE, StoredFields.CATALOG)
                .build();
    }

    private static Instance.Builder common(JsonNode service, String nameField, String nodeAddress) {
        String name = name(service, nameField);
        if (!isName(name)) {
            throw ConsulException.badRequest(nameField + ": " + ConsulJson.quoteForError(name) + " (expected: 1 to "
                    + Limits.DISCOVERY_NAME_CHARACTERS + " characters of A-Z a-z 0-9 . _ - : @)");
        }
        String id = ConsulJson.text(service, "ID");
        Instance.Builder instance = Instance.newBuilder()
                .setService(name)
                .setId(id.isEmpty() ? name : id)
                .setWeight(Instances.DEFAULT_WEIGHT)
                // Only a check with DeregisterCriticalServiceAfter removes a service.
                .setDeregisterAfterMs(0);
        tags(instance, service);
        meta(instance, service);
        endpoint(instance, service, nodeAddress);
        taggedAddresses(instance, service);
        connect(instance, ConsulJson.objectField(service, "Connect"));
        if (ConsulJson.flag(service, "EnableTagOverride")) {
            instance.putAdapterFields(StoredFields.TAG_OVERRIDE, "true");
        }
        return instance;
    }

    /**
     * Translates the {@code Connect} field. Even an empty {@code SidecarService} is rejected, because in Consul it asks
     * for a proxy with default settings.
     */
    private static void connect(Instance.Builder instance, JsonNode connect) {
        if (!ConsulJson.field(connect, "SidecarService").isMissingNode()) {
            throw ConsulException.badRequest("Connect.SidecarService: Store has no Connect proxies; leave it out");
        }
        ConsulJson.requireKnown(connect, CONNECT_FIELDS);
        if (ConsulJson.flag(connect, "Native")) {
            instance.putAdapterFields(StoredFields.CONNECT_NATIVE, "true");
        }
    }

    private static void endpoint(Instance.Builder instance, JsonNode service, String nodeAddress) {
        String given = ConsulJson.text(service, "Address");
        if (UNSPECIFIED_ADDRESSES.contains(given)) {
            throw ConsulException.badRequest("Invalid service address: Address is " + ConsulJson.quoteForError(given));
        }
        int port = port(service);
        Url url = Url.parse(given);
        instance.setAddress(given.isEmpty() ? nodeAddress : url == null ? given : url.host());
        if (!instance.getAddress().equals(given)) {
            instance.putAdapterFields(Instances.CONSUL_ADDRESS, given);
        }
        if (!instance.getAddress().equals(nodeAddress)) {
            instance.putAdapterFields(Instances.CONSUL_NODE_ADDRESS, nodeAddress);
        }
        if (port == 0 && url != null && url.port() != 0) {
            port = url.port();
            instance.putAdapterFields(StoredFields.PORT_FROM_URL, "true");
        }
        if (port != 0) {
            instance.addPorts(Port.newBuilder().setNumber(port).setProtocol(protocol(instance)));
        }
    }

    private static int port(JsonNode object) {
        int port = ConsulJson.number(object, "Port");
        if (port < 0 || port > PORT_MAX) {
            throw ConsulException.badRequest("Port: " + port + " (expected: 0 to " + PORT_MAX + ")");
        }
        return port;
    }

    /**
     * Consul has no field for the protocol, so it is derived from the metadata and tags that Consul's users
     * conventionally set.
     */
    private static String protocol(Instance.Builder instance) {
        String named = instance.getMetadataOrDefault("protocol", "").toLowerCase(Locale.ROOT);
        return PROTOCOLS.contains(named)
                ? named
                : PROTOCOL_TAGS.stream()
                        .filter(instance.getTagsList()::contains)
                        .findFirst()
                        .orElse("");
    }

    private static void tags(Instance.Builder instance, JsonNode service) {
        List<String> given = new ArrayList<>();
        for (JsonNode tag : ConsulJson.list(service, "Tags")) {
            if (!tag.isString() && !tag.isNull()) {
                throw ConsulJson.typeError("Tags", tag, "string");
            }
            if (tag.isString()) {
                given.add(tag.stringValue());
            }
        }
        List<String> tags = registryTags(given);
        instance.addAllTags(tags);
        if (!tags.equals(given)) {
            instance.putAdapterFields(
                    StoredFields.TAGS,
                    ConsulJson.object().set("Tags", ConsulJson.array(given)).toString());
        }
    }

    /** The Consul tags that are valid in the registry, without duplicates. */
    static List<String> registryTags(List<String> tags) {
        return tags.stream()
                .filter(tag -> !tag.isEmpty() && isPrintable(tag))
                .distinct()
                .toList();
    }

    private static void meta(Instance.Builder instance, JsonNode service) {
        ObjectNode others = ConsulJson.object();
        ConsulJson.strings(service, "Meta").forEach((key, value) -> {
            if (key.equals(StoredFields.REASON)) {
                throw ConsulException.badRequest(
                        "Invalid Service Meta: the key " + ConsulJson.quoteForError(key) + " is reserved");
            }
            if (isPrintable(value)) {
                instance.putMetadata(key, value);
            } else {
                others.put(key, value);
            }
        });
        if (!others.isEmpty()
                || (instance.getMetadataCount() == 0
                        && ConsulJson.field(service, "Meta").isObject())) {
            instance.putAdapterFields(StoredFields.META, others.toString());
        }
        String version = instance.getMetadataOrDefault("version", "");
        if (version.length() <= Limits.DISCOVERY_NAME_CHARACTERS) {
            instance.setVersion(version);
        }
    }

    public static boolean isPrintable(String text) {
        return text.chars().noneMatch(Character::isISOControl);
    }

    private static void taggedAddresses(Instance.Builder instance, JsonNode service) {
        Map<String, JsonNode> tagged = new TreeMap<>();
        JsonNode given = ConsulJson.objectField(service, "TaggedAddresses");
        for (Map.Entry<String, JsonNode> entry : given.properties()) {
            String tag = entry.getKey();
            JsonNode value = ConsulJson.objectField(given, tag);
            ConsulJson.requireKnown(value, ADDRESS_FIELDS);
            String address = ConsulJson.text(value, "Address");
            if (tag.matches("[lw]an_ipv[46]") && !tag.endsWith(Nodes.family(address))) {
                throw ConsulException.badRequest("TaggedAddresses." + tag + ": " + ConsulJson.quoteForError(address)
                        + " (expected: an address of that IP version)");
            }
            tagged.put(tag, ConsulJson.object().put("Address", address).put("Port", port(value)));
        }
        if (!tagged.isEmpty()) {
            instance.putAdapterFields(
                    StoredFields.TAGGED_ADDRESSES,
                    ConsulJson.object().setAll(tagged).toString());
        }
    }

    private static void weights(Instance.Builder instance, JsonNode service) {
        if (ConsulJson.field(service, "Weights").isMissingNode()) {
            return;
        }
        JsonNode weights = ConsulJson.objectField(service, "Weights");
        ConsulJson.requireKnown(weights, WEIGHT_FIELDS);
        int passing = ConsulJson.number(weights, "Passing");
        int warning = ConsulJson.number(weights, "Warning");
        if (passing < 1 || passing > WEIGHT_MAX) {
            throw ConsulException.badRequest("Invalid Weights.Passing: " + passing + " (expected: 1 to 65535)");
        }
        if (warning < 0 || warning > WEIGHT_MAX) {
            throw ConsulException.badRequest("Invalid Weights.Warning: " + warning + " (expected: 0 to 65535)");
        }
        instance.setWeight(passing * Instances.DEFAULT_WEIGHT);
        if (warning != 1) {
            instance.putAdapterFields(Instances.CONSUL_WARNING_WEIGHT, Integer.toString(warning));
        }
    }

    /** The definitions in the fields {@code Check} and {@code Checks}. An empty {@code Check} is ignored. */
    public static List<JsonNode> checks(JsonNode parent) {
        List<JsonNode> checks = new ArrayList<>();
        if (!ConsulJson.isZero(ConsulJson.objectField(parent, "Check"))) {
            checks.add(ConsulJson.objectField(parent, "Check"));
        }
        for (JsonNode check : ConsulJson.list(parent, "Checks")) {
            if (!check.isObject()) {
                throw ConsulJson.typeError("Checks", check, "object");
            }
            checks.add(check);
        }
        return checks;
    }
}
