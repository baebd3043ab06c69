package dev.store.cli.migration;

import com.google.gson.JsonObject;
import dev.store.api.internal.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * A node of Consul's catalog with all that is registered on it, in the form of {@link CatalogEntries}.
 *
 * @param modifyIndex the highest one of the node, its services and its checks
 * @param details empty if the node does not exist
 * @param services by id
 * @param checks by id
 */
record CatalogNode(
        String name,
        long createIndex,
        long modifyIndex,
        JsonObject details,
        SortedMap<String, JsonObject> services,
        SortedMap<String, JsonObject> checks) {
    static CatalogNode absent(String name) {
        return new CatalogNode(name, 0, 0, new JsonObject(), new TreeMap<>(), new TreeMap<>());
    }

    /** Consul ignores the letter case of names and ids. */
    static <T> SortedMap<String, T> newMap() {
        return new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

    boolean exists() {
        return !details.isEmpty();
    }

    /** Whether the other node has this one's name, or one of its ids, in another letter case. Store keeps the first spelling. */
    boolean isSpelledDifferentlyIn(CatalogNode other) {
        return exists()
                && other.exists()
                && (!CatalogEntries.text(details, "Node").equals(CatalogEntries.text(other.details, "Node"))
                        || differsInCase(services, other.services, "ID")
                        || differsInCase(checks, other.checks, "CheckID"));
    }

    private static boolean differsInCase(Map<String, JsonObject> these, Map<String, JsonObject> those, String idField) {
        return these.entrySet().stream().anyMatch(entry -> {
            JsonObject same = those.get(entry.getKey());
            return same != null
                    && !CatalogEntries.text(same, idField).equals(CatalogEntries.text(entry.getValue(), idField));
        });
    }

    /** The checks of a service, or of the node itself if the id is empty. */
    List<JsonObject> checksOf(String serviceId) {
        return checks.values().stream()
                .filter(check -> CatalogEntries.text(check, "ServiceID").equalsIgnoreCase(serviceId))
                .toList();
    }

    /** The node, its services and its checks, by their names in a report. */
    Map<String, JsonObject> entries() {
        Map<String, JsonObject> entries = new LinkedHashMap<>();
        if (exists()) {
            entries.put("node " + name, details);
        }
        services.forEach((id, service) -> entries.put("service " + id + " on " + name, service));
        checks.forEach((id, check) -> entries.put("check " + id + " on " + name, check));
        return entries;
    }

    /** The hash of each entry. Checkpoints store them, so neither the function nor the form of entries may change. */
    Set<Long> hashes() {
        return entries().values().stream()
                .map(entry -> ByteBuffer.wrap(
                                Sha256.newDigest().digest(entry.toString().getBytes(StandardCharsets.UTF_8)))
                        .getLong())
                .collect(Collectors.toSet());
    }

    /** Returns the part that Store can have, and reports the name of each other part with the reason. */
    CatalogNode copyable(BiConsumer<String, String> omitted) {
        Optional<String> problem = CatalogEntries.nodeProblem(details, checksOf(""));
        if (problem.isPresent()) {
            omitted.accept("node " + name + " with its services", problem.get());
            return absent(name);
        }
        CatalogNode kept = new CatalogNode(
                name, createIndex, modifyIndex, details, new TreeMap<>(services), new TreeMap<>(checks));
        services.forEach((id, service) -> CatalogEntries.serviceProblem(service, checksOf(id))
                .ifPresent(reason -> {
                    omitted.accept("service " + id + " on " + name, reason);
                    kept.services.remove(id);
                    kept.checks.values().removeAll(checksOf(id));
                }));
        return kept;
    }
}
