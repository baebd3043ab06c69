package dev.store.server.configuration.delivery.spring;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the lists among some properties from the maps whose keys are in brackets. A list has the indexes from 0 without a gap,
 * so {@code limits[api.example]} and {@code errors[404]} are entries of maps.
 */
final class PropertyLists {
    static final Pattern INDEX = Pattern.compile("\\[(0|[1-9][0-9]{0,8})]");

    private static final long LIST_BYTES = 250;
    private static final long INDEX_BYTES = 50;

    private PropertyLists() {}

    /** Returns the names of the lists, including those inside lists. */
    static Set<String> in(Set<String> names, ResponseBudget budget) {
        Map<String, Set<Integer>> indexes = new HashMap<>();
        long bytes = 0;
        for (String name : names) {
            for (Matcher index = INDEX.matcher(name); index.find(); ) {
                String list = name.substring(0, index.start());
                // A known list takes no memory, but a name with thousands of indexes must not be copied for each of
                // them.
                long added = INDEX_BYTES + 2L * list.length() + (indexes.containsKey(list) ? 0 : LIST_BYTES);
                budget.charge(added);
                bytes += added;
                indexes.computeIfAbsent(list, _ -> new HashSet<>()).add(Integer.valueOf(index.group(1)));
            }
        }
        indexes.values().removeIf(found -> found.stream().anyMatch(index -> index >= found.size()));
        Set<String> lists = new HashSet<>(indexes.keySet());
        budget.release(bytes);
        budget.charge(lists.stream()
                .mapToLong(list -> 2 * INDEX_BYTES + 2L * list.length())
                .sum());
        return lists;
    }
}
