package dev.store.compat.differential.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.store.compat.differential.Comparison;
import dev.store.harness.Await;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Sends requests for services, nodes and checks to both Store and a real Consul, and compares the responses. Bodies are
 * written with single quotes. The comparison leaves out the known differences ({@code differences.txt}) that
 * {@code CatalogIT} demonstrates.
 */
final class CatalogMirror implements AutoCloseable {
    static final String AGENT = RealConsul.LOOPBACK_NODE;

    private static final Duration SETTLE = Duration.ofSeconds(60);
    private static final String MEMBERS = "consul";

    private final ConsulPair pair;
    private final Comparison comparison = Comparison.of("consul");

    CatalogMirror(ConsulPair pair) {
        this.pair = pair;
    }

    Comparison comparison() {
        return comparison;
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Sends a write to both servers without comparing the responses. */
    ConsulPair.Responses send(String path, String body) {
        return pair.put(path, body.replace('\'', '"'));
    }

    void put(String path, String body) {
        send(path, body).same(comparison);
    }

    void register(String body) {
        put("agent/service/register", body);
    }

    /**
     * Sends a write that Store must reject with status 400 and a message that names the field, while Consul responds
     * differently.
     */
    void refused(String difference, String path, String body, String field) {
        ConsulPair.Responses responses = send(path, body);
        responses.differs(comparison, difference);
        comparison.same(
                responses.request() + " names " + field + ": "
                        + responses.store().body(),
                true,
                responses.store().status() == 400 && responses.store().body().contains(field));
    }

    boolean get(String path) {
        return pair.get(path).same(comparison, normalizer(path));
    }

    void get(List<String> paths) {
        paths.forEach(this::get);
    }

    /** Compares every list of the catalog and of the agent, and returns whether all are equal. */
    boolean getAll(String... services) {
        Stream<String> lists =
                Stream.of("agent/services", "agent/checks", "catalog/services", "catalog/nodes", "health/state/any");
        Stream<String> ofServices = Stream.of(services)
                .flatMap(service -> Stream.of("health/service/" + service, "catalog/service/" + service));
        return Stream.concat(lists, ofServices)
                .filter(path -> !get(path))
                .toList()
                .isEmpty();
    }

    /** Waits until both servers show a status for a check, and compares whether they did. */
    void await(String check, String status) {
        for (ConsulHttp server : List.of(pair.real(), pair.store())) {
            try {
                Await.until(
                        SETTLE,
                        check + " " + status,
                        () -> status(server, check).equals(status));
            } catch (RuntimeException | AssertionError late) {
                break;
            }
        }
        comparison.same("Consul's " + check, status, status(pair.real(), check));
        comparison.same(
                check + " in "
                        + pair.store()
                                .get("agent/checks")
                                .json()
                                .getAsJsonObject()
                                .get(check),
                status,
                status(pair.store(), check));
    }

    static String status(ConsulHttp server, String check) {
        JsonObject found = server.get("agent/checks").json().getAsJsonObject().getAsJsonObject(check);
        return found == null ? "missing" : found.get("Status").getAsString();
    }

    /** Compares whether a write moves the index of a query. */
    void indexMoves(String query, Runnable write) {
        ConsulPair.Responses before = pair.get(query);
        write.run();
        ConsulPair.Responses after = pair.get(query);
        comparison.same(
                "the index of " + query + " has moved",
                after.real().index() != before.real().index(),
                after.store().index() != before.store().index());
    }

    private static UnaryOperator<JsonElement> normalizer(String path) {
        return json -> {
            JsonElement plain = normalize(json, path);
            if (path.startsWith("catalog/services") && plain.isJsonObject()) {
                plain.getAsJsonObject().entrySet().forEach(tags -> tags.setValue(sorted(tags.getValue())));
            }
            // Consul fills the gaps that ?passing leaves from the end of the list, and its agent lists in random order.
            return path.contains("passing") || path.startsWith("agent/health") ? sorted(plain) : plain;
        };
    }

    private static JsonElement normalize(JsonElement json, String path) {
        if (json.isJsonArray()) {
            JsonArray copy = new JsonArray();
            json.getAsJsonArray().asList().stream()
                    .filter(element -> !isMember(element))
                    .forEach(element -> copy.add(normalize(element, path)));
            return copy;
        }
        if (!json.isJsonObject()) {
            return json;
        }
        JsonObject copy = new JsonObject();
        json.getAsJsonObject().entrySet().stream()
                .filter(field -> !isMember(field.getValue()) || field.getKey().equals("Service"))
                .forEach(field -> copy.add(field.getKey(), normalize(field.getValue(), path)));
        boolean ofAgent = text(copy, "Node").equals(AGENT);
        if (ofAgent) {
            copy.remove("ID");
        }
        if (copy.has("Port")) {
            copy.remove("Datacenter");
            copy.remove("ContentHash");
        }
        if (copy.has("CheckID") && ofAgent) {
            copy.remove("ServiceTags");
            // The agent copies a new output to the catalog only after minutes.
            copy.remove(path.startsWith("agent/") ? "" : "Output");
        }
        if (path.startsWith("agent/health")) {
            copy.remove("Type");
            copy.remove("Definition");
            if (copy.has("Checks")) {
                copy.add("Checks", sorted(copy.get("Checks")));
            }
        }
        return copy;
    }

    private static boolean isMember(JsonElement json) {
        return json.isJsonObject()
                && (text(json.getAsJsonObject(), "Service").equals(MEMBERS)
                        || text(json.getAsJsonObject(), "ServiceName").equals(MEMBERS));
    }

    private static String text(JsonObject object, String field) {
        JsonElement value = object.get(field);
        return value != null && value.isJsonPrimitive() ? value.getAsString() : "";
    }

    private static JsonElement sorted(JsonElement json) {
        if (!json.isJsonArray()) {
            return json;
        }
        JsonArray sorted = new JsonArray();
        json.getAsJsonArray().asList().stream()
                .sorted(Comparator.comparing(
                        element -> ConsulResponse.without(element, Set.of()).toString()))
                .forEach(sorted::add);
        return sorted;
    }

    /** Removes everything from both servers, and fails if a comparison has failed. */
    @Override
    public void close() {
        try (comparison) {
            for (ConsulHttp server : List.of(pair.real(), pair.store())) {
                for (String kind : List.of("service", "check")) {
                    server.get("agent/" + kind + "s")
                            .json()
                            .getAsJsonObject()
                            .keySet()
                            .forEach(id -> server.put("agent/" + kind + "/deregister/" + encode(id), ""));
                }
                for (JsonElement node : server.get("catalog/nodes").json().getAsJsonArray()) {
                    if (!text(node.getAsJsonObject(), "Node").equals(AGENT)) {
                        server.put(
                                "catalog/deregister",
                                "{\"Node\":" + node.getAsJsonObject().get("Node") + "}");
                    }
                }
            }
        }
    }
}
