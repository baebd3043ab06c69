package dev.store.server.discovery.view;

import dev.store.api.v1.Check;
import dev.store.server.discovery.directory.Instances;
import dev.store.server.discovery.request.InstanceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The secondary indexes of the instances in one namespace. The view thread writes them, and any thread may read them.
 * They hold keys only, so a reader looks each instance up in the view, where it may have just changed or been removed.
 */
public final class InstanceIndex {
    /** The indexed attribute. */
    public enum By {
        ID,
        /** The name of the node in lower case. */
        HOST,
        /** The name of a check. */
        CHECK,
        /** Instances that have an alias check. The indexed name is empty. */
        ALIAS
    }

    private static final InstanceKey LOWEST = new InstanceKey("", "", "");

    private record Entry(By by, String name, InstanceKey key) {
        boolean isPartOfKey() {
            return by == By.ID || (by == By.HOST && name.equals(key.node()));
        }
    }

    // If the indexed name is part of the key, the key itself is the entry, which saves two objects for most instances.
    private final NavigableSet<InstanceKey> byId =
            new ConcurrentSkipListSet<>(Comparator.comparing(InstanceKey::id).thenComparing(Comparator.naturalOrder()));
    private final NavigableSet<InstanceKey> byNode = new ConcurrentSkipListSet<>(
            Comparator.comparing(InstanceKey::node).thenComparing(Comparator.naturalOrder()));

    private final NavigableSet<Entry> entries = new ConcurrentSkipListSet<>(
            Comparator.comparing(Entry::by).thenComparing(Entry::name).thenComparing(Entry::key));

    /** Maps a lower-case service name to its known spellings that are not lower case. */
    private final Map<String, Set<String>> spellings = new ConcurrentHashMap<>();

    /** Updates the indexes for a changed instance. Null means that the instance is not registered. */
    void replace(@Nullable LiveInstance before, @Nullable LiveInstance after) {
        Set<Entry> old = entries(before);
        for (Entry entry : entries(after)) {
            if (!old.remove(entry)) {
                set(entry, true);
            }
        }
        old.forEach(entry -> set(entry, false));
    }

    private void set(Entry entry, boolean present) {
        if (entry.isPartOfKey()) {
            set(entry.by == By.ID ? byId : byNode, entry.key, present);
        } else {
            set(entries, entry, present);
        }
    }

    private static <T> void set(Set<T> index, T element, boolean present) {
        if (present) {
            index.add(element);
        } else {
            index.remove(element);
        }
    }

    private static Set<Entry> entries(@Nullable LiveInstance live) {
        Set<Entry> found = new HashSet<>();
        if (live == null) {
            return found;
        }
        InstanceKey key = live.key();
        List<Check> checks = live.hasChecks() ? live.peek().registered().getChecksList() : List.of();
        if (checks.stream().anyMatch(Check::hasAlias)) {
            found.add(new Entry(By.ALIAS, "", key));
        }
        if (!key.service().equals(Instances.NODES)) {
            found.add(new Entry(By.ID, key.id(), key));
            found.add(new Entry(By.HOST, live.host().toLowerCase(Locale.ROOT), key));
            checks.forEach(check -> found.add(new Entry(By.CHECK, check.getName(), key)));
        }
        return found;
    }

    /** Estimates the heap usage of an instance's entries under names that are not part of its key. */
    static long extraBytes(LiveInstance live) {
        long bytes = 0;
        for (Entry entry : entries(live)) {
            bytes += entry.isPartOfKey() ? 0 : 100 + entry.name.length();
        }
        return bytes;
    }

    /** The instances under a name, sorted by key. */
    List<InstanceKey> find(By by, String name) {
        String from = by == By.HOST ? name.toLowerCase(Locale.ROOT) : name;
        String to = from + '\0';
        List<InstanceKey> found = new ArrayList<>();
        if (by == By.ID) {
            found.addAll(byId.subSet(new InstanceKey("", "", from), new InstanceKey("", "", to)));
        } else if (by == By.HOST) {
            found.addAll(byNode.subSet(new InstanceKey("", from, ""), new InstanceKey("", to, "")));
        }
        entries.subSet(new Entry(by, from, LOWEST), new Entry(by, to, LOWEST)).forEach(entry -> found.add(entry.key));
        found.sort(Comparator.naturalOrder());
        return found;
    }

    /** The instances of one service with an id. */
    Set<InstanceKey> withId(String service, String id) {
        return byId.subSet(new InstanceKey(service, "", id), new InstanceKey(service + '\0', "", id));
    }

    /** Sorted keys, among which is the first instance of each node. The cost follows the number of nodes. */
    List<InstanceKey> firstOnEachHost() {
        List<InstanceKey> found = new ArrayList<>();
        for (InstanceKey key = byNode.ceiling(LOWEST);
                key != null;
                key = byNode.ceiling(new InstanceKey("", key.node() + '\0', ""))) {
            found.add(key);
        }
        for (Entry entry = entries.ceiling(new Entry(By.HOST, "", LOWEST));
                entry != null && entry.by == By.HOST;
                entry = entries.ceiling(new Entry(By.HOST, entry.name + '\0', LOWEST))) {
            found.add(entry.key);
        }
        found.sort(Comparator.naturalOrder());
        return found;
    }

    /** Records that a service was added or deleted. */
    void service(String name, boolean known) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (lower.equals(name)) {
            return;
        }
        spellings.compute(lower, (key, before) -> {
            Set<String> names = new HashSet<>(before == null ? Set.of() : before);
            if (known) {
                names.add(name);
            } else {
                names.remove(name);
            }
            return names.isEmpty() ? null : Set.copyOf(names);
        });
    }

    /** The name in lower case, whether or not such a service is known, and the other spellings that are known. */
    Stream<String> spellings(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return Stream.concat(Stream.of(lower), spellings.getOrDefault(lower, Set.of()).stream());
    }
}
