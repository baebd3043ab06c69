package dev.store.server.configuration.delivery.spring;

import dev.store.api.Limits;
import dev.store.server.configuration.content.spring.Property;
import dev.store.server.configuration.content.spring.SpringPlaceholders;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/** Merges the documents of an application, for the responses that are a single file. */
final class MergedProperties {
    private static final String ENCRYPTED = "{cipher}";
    private static final long MAP_ENTRY_BYTES = 50;

    private MergedProperties() {}

    /**
     * Returns the values by name, with the list items at the end. A list replaces the whole list of a lower precedence, but
     * the entries of a map are merged, also if their keys are in brackets.
     *
     * @param documents by falling precedence
     */
    static Map<String, Object> of(List<SpringDocument> documents, ResponseBudget budget) {
        Map<String, Object> merged = new LinkedHashMap<>();
        Map<String, Map<String, Object>> lists = new LinkedHashMap<>();
        for (int i = documents.size() - 1; i >= 0; i--) {
            Map<String, Map<String, Object>> ownLists = new LinkedHashMap<>();
            Set<String> listNames =
                    PropertyLists.in(documents.get(i).properties().keySet(), budget);
            documents.get(i).properties().forEach((name, property) -> {
                int bracket = listEnd(name, listNames);
                int lower = bracket < 0 ? listEnd(name, lists.keySet()) : -1;
                if (lower >= 0) {
                    // The entry 1 of a map replaces only that of a map which has the keys 0 and 1, and so looks like a
                    // list.
                    budget.charge(2 * MAP_ENTRY_BYTES);
                    Objects.requireNonNull(lists.get(name.substring(0, lower))).put(name, property.value());
                    return;
                }
                // A list item is in two maps, and may be the only item of its list.
                budget.charge(bracket < 0 ? MAP_ENTRY_BYTES : 2 * MAP_ENTRY_BYTES);
                if (bracket >= 0 && !ownLists.containsKey(name.substring(0, bracket))) {
                    budget.charge(5 * MAP_ENTRY_BYTES + 2L * bracket);
                }
                Map<String, Object> target = bracket < 0
                        ? merged
                        : ownLists.computeIfAbsent(name.substring(0, bracket), list -> new LinkedHashMap<>());
                target.put(name, property.value());
            });
            lists.putAll(ownLists);
        }
        lists.values().forEach(merged::putAll);
        merged.forEach(MergedProperties::refuseEncrypted);
        return merged;
    }

    /** Returns where the name of the outermost list ends, or -1 if the property is in no list. */
    private static int listEnd(String name, Set<String> lists) {
        for (Matcher index = PropertyLists.INDEX.matcher(name); index.find(); ) {
            if (lists.contains(name.substring(0, index.start()))) {
                return index.start();
            }
        }
        return -1;
    }

    /** Returns a resolver for placeholders that refer to these documents. */
    static SpringPlaceholders placeholders(List<SpringDocument> documents, ResponseBudget budget) {
        Map<String, Property> all = new HashMap<>();
        return new SpringPlaceholders(
                name -> {
                    // Filled on first use, so that a configuration without placeholders does not pay for it.
                    if (all.isEmpty()) {
                        for (SpringDocument document : documents) {
                            budget.charge(
                                    MAP_ENTRY_BYTES * document.properties().size());
                            document.properties().forEach(all::putIfAbsent);
                        }
                    }
                    return text(name, all.get(name));
                },
                4L * Limits.CONFIG_TREE_BYTES,
                budget::charge,
                SpringErrors::badRequest);
    }

    private static @Nullable String text(String name, @Nullable Property property) {
        if (property == null) {
            return null;
        }
        refuseEncrypted(name, property.value());
        return property.text();
    }

    /** Keeps ciphertext from a client that would use it as the value. */
    static void refuseEncrypted(String name, Object value) {
        if (value instanceof String text && text.startsWith(ENCRYPTED)) {
            throw SpringErrors.invalidConfiguration("the property " + name + " has a " + ENCRYPTED + " value, which"
                    + " Store does not decrypt; use the Spring Cloud Config client with encrypt.key, or publish the"
                    + " plain value in an entry with restricted permissions");
        }
    }
}
