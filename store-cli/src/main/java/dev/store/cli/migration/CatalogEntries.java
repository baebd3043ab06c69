package dev.store.cli.migration;

import com.google.common.net.InetAddresses;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.store.api.Limits;
import dev.store.cli.command.Input;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Converts the nodes, services and checks that Consul shows to the form in which they are registered and compared. */
final class CatalogEntries {
    /** The fields that a server derives. */
    private static final Set<String> DERIVED = Set.of(
            "CreateIndex",
            "ModifyIndex",
            "ContentHash",
            "Datacenter",
            "Namespace",
            "Partition",
            "ServiceName",
            "ServiceTags");

    /** The objects in which an empty value differs from a missing one. */
    private static final Set<String> MAPS = Set.of("Meta", "TaggedAddresses", "Header");

    private static final Set<String> DURATIONS = Set.of("Interval", "Timeout", "DeregisterCriticalServiceAfter", "TTL");
    private static final Set<String> ZEROS = Set.of("null", "\"\"", "0", "false", "[]", "{}");

    private static final String ID = "\\P{Cc}{1," + Limits.INSTANCE_ID_CHARACTERS + "}";
    private static final String ADDRESS = "[!-~&&[^/\"]]{1," + Limits.INSTANCE_ADDRESS_CHARACTERS + "}";
    private static final int PORT_MAX = 65_535;

    private CatalogEntries() {}

    /** Sorts the fields, and drops derived and empty ones, which differ between the versions of Consul. */
    static JsonObject normalize(JsonObject shown) {
        JsonObject entry = new JsonObject();
        new TreeMap<>(shown.asMap()).forEach((name, value) -> {
            boolean isMap = MAPS.contains(name) && value.isJsonObject();
            JsonElement kept = isMap ? sorted(value) : value instanceof JsonObject inner ? normalize(inner) : value;
            boolean empty = ZEROS.contains(kept.toString())
                    || (DURATIONS.contains(name) && text(shown, name).equals("0s"));
            if (isMap || !(empty || DERIVED.contains(name))) {
                entry.add(name, kept);
            }
        });
        return entry;
    }

    private static JsonElement sorted(JsonElement value) {
        if (!(value instanceof JsonObject object)) {
            return value;
        }
        JsonObject copy = new JsonObject();
        new TreeMap<>(object.asMap()).forEach((name, inner) -> copy.add(name, sorted(inner)));
        return copy;
    }

    /** An empty string for a missing field. */
    static String text(JsonObject object, String name) {
        return object.get(name) instanceof JsonPrimitive value ? value.getAsString() : "";
    }

    /** An empty object for a missing field. */
    static JsonObject object(JsonObject parent, String name) {
        return parent.get(name) instanceof JsonObject value ? value : new JsonObject();
    }

    static int bytes(Object json) {
        return Input.bytes(json.toString()).size();
    }

    /** Why Store cannot have a node with its own checks; empty if it can. */
    static Optional<String> nodeProblem(JsonObject node, List<JsonObject> checks) {
        return unsupported(node, "ID|Node|Address|TaggedAddresses|Meta")
                .or(() -> invalid(node, "Node", ID))
                .or(() -> invalid(node, "Address", ADDRESS))
                .or(() -> checksProblem(node, checks));
    }

    /** Why Store cannot have a service with its checks; empty if it can. Without a check, the service might look healthy. */
    static Optional<String> serviceProblem(JsonObject service, List<JsonObject> checks) {
        List<JsonElement> tags = service.get("Tags") instanceof JsonArray array ? array.asList() : List.of();
        long port = service.has("Port") ? service.get("Port").getAsLong() : 0;
        return unsupported(
                        service, "ID|Service|Tags|Address|TaggedAddresses|Meta|Port|Weights|EnableTagOverride|Connect")
                .or(() -> unsupported(object(service, "Connect"), "Native"))
                .or(() -> invalid(service, "Service", "[\\w.:@-]{1," + Limits.DISCOVERY_NAME_CHARACTERS + "}"))
                .or(() -> invalid(service, "ID", ID))
                .or(() -> invalid(service, "Address", "|[a-zA-Z][\\w+.-]*://" + ADDRESS + "(/.*)?|" + ADDRESS))
                .or(() -> unless(port >= 0 && port <= PORT_MAX, "Store does not allow its Port"))
                .or(() -> unless(
                        tags.size() <= Limits.INSTANCE_TAGS
                                && tags.stream()
                                        .allMatch(tag -> tag.getAsString().length() <= Limits.TAG_CHARACTERS),
                        "its tags exceed Store's limits"))
                .or(() -> unless(
                        matchesIpVersions(object(service, "TaggedAddresses")),
                        "a tagged address lacks the IP version of its tag"))
                .or(() -> checksProblem(service, checks));
    }

    private static boolean matchesIpVersions(JsonObject tagged) {
        return tagged.keySet().stream()
                .filter(tag -> tag.matches("[lw]an_ipv[46]"))
                .allMatch(tag -> {
                    String address = text(object(tagged, tag), "Address");
                    return InetAddresses.isInetAddress(address) && address.contains(":") == tag.endsWith("6");
                });
    }

    private static Optional<String> checksProblem(JsonObject owner, List<JsonObject> checks) {
        int bytes = bytes(owner)
                + checks.stream()
                        .mapToInt(check -> bytes(check) - bytes(text(check, "Output")))
                        .sum();
        return unless(
                        checks.size() <= Limits.INSTANCE_CHECKS && bytes <= Limits.INSTANCE_BYTES,
                        "it is too large, or has too many checks")
                .or(() -> checks.stream()
                        .flatMap(check -> checkProblem(check).stream())
                        .findFirst());
    }

    private static Optional<String> checkProblem(JsonObject check) {
        return unsupported(check, "CheckID|Name|Status|Notes|Output|ServiceID|Type|Definition")
                .or(
                        () -> unsupported(
                                object(check, "Definition"),
                                String.join("|", DURATIONS)
                                        + "|HTTP|Header|Method|Body|TLSSkipVerify|TLSServerName|(TCP|GRPC)(UseTLS)?|OutputMaxSize"))
                .or(() -> invalid(check, "CheckID", ID))
                .or(() -> invalid(check, "Status", "passing|warning|critical"))
                .or(() -> unless(bytes(text(check, "Output")) <= Limits.CHECK_OUTPUT_BYTES, "its Output is too long"))
                .map(problem -> "check " + text(check, "CheckID") + ": " + problem);
    }

    private static Optional<String> unsupported(JsonObject entry, String fields) {
        return entry.keySet().stream()
                .filter(name -> !name.matches(fields))
                .findFirst()
                .map(name -> "Store lacks the field " + name);
    }

    private static Optional<String> invalid(JsonObject entry, String field, String pattern) {
        return unless(text(entry, field).matches(pattern), "Store does not allow its " + field);
    }

    private static Optional<String> unless(boolean valid, String problem) {
        return valid ? Optional.empty() : Optional.of(problem);
    }
}
