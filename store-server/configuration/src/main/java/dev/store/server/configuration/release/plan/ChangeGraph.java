package dev.store.server.configuration.release.plan;

import com.google.common.collect.Lists;
import com.google.common.graph.Traverser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The graph of changes and their prerequisites. Its traversals are iterative, because a chain can be as long as a plan. */
final class ChangeGraph {
    private final List<Change> changes;
    private final Map<Change, List<Change>> dependents = new HashMap<>();

    ChangeGraph(List<Change> changes) {
        this.changes = changes;
        for (Change change : changes) {
            change.prerequisites()
                    .forEach(first -> dependents
                            .computeIfAbsent(first, _ -> new ArrayList<>())
                            .add(change));
        }
    }

    private List<Change> dependents(Change change) {
        return dependents.getOrDefault(change, List.of());
    }

    /**
     * The sets of changes that need each other and so must share a step, prerequisites first. These are the strongly connected
     * components, by Kosaraju's algorithm. Unrelated changes keep their order.
     */
    List<List<Change>> atomicSets() {
        List<Change> finished = Lists.newArrayList(
                Traverser.<Change>forGraph(this::dependents).depthFirstPostOrder(Lists.reverse(changes)));
        return partition(Lists.reverse(finished), Change::prerequisites);
    }

    /** The sets of changes that are connected in either direction. */
    List<List<Change>> relatedSets() {
        return partition(
                changes,
                change -> Stream.concat(change.prerequisites().stream(), dependents(change).stream())
                        .toList());
    }

    /** Like {@link #relatedSets}, but companions connect changes too. */
    List<List<Change>> releases() {
        return partition(
                changes,
                change -> Stream.of(change.prerequisites(), dependents(change), change.companions)
                        .flatMap(Collection::stream)
                        .toList());
    }

    /** Each set has the changes that its first one reaches, and that are in no earlier set. */
    private static List<List<Change>> partition(List<Change> starts, Function<Change, List<Change>> neighbors) {
        Set<Change> seen = new HashSet<>();
        List<List<Change>> sets = new ArrayList<>();
        for (Change start : starts) {
            if (seen.add(start)) {
                List<Change> set = new ArrayList<>(List.of(start));
                for (int i = 0; i < set.size(); i++) {
                    neighbors.apply(set.get(i)).stream().filter(seen::add).forEach(set::add);
                }
                sets.add(set);
            }
        }
        return sets;
    }
}
