package dev.store.server.service.discovery.view;

import dev.store.api.v1.Check;
import dev.store.api.v1.Instance;
import dev.store.server.core.records.Instances;
import dev.store.server.service.discovery.request.InstanceKey;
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

    private record Entry(By by, String name, InstanceKey key) {}

    private final NavigableSet<Entry> entries = new ConcurrentSkipListSet<>(
            Comparator.comparing(Entry::by).thenComparing(Entry::name).thenComparing(Entry::key));

    /** Maps a lower-case service name to its known spellings that are not lower case. */
    private final Map<String, Set<String>> spellings = new ConcurrentHashMap<>();

    /** Updates the indexes for a changed instance. Null means that the instance is not registered. */
    void replace(@Nullable LiveInstance before, @Nullable LiveInstance after) {
        Set<Entry> kept = entries(after);
        entries.addAll(kept);
        entries(before).stream().filter(entry -> !kept.contains(entry)).forEach(entries::remove);
    }

    private static Set<Entry> entries(@Nullable LiveInstance live) {
        Set<Entry> found = new HashSet<>();
        if (live == null) {
            return found;
        }
        Instance instance = live.instance();
        if (instance.getChecksList().stream().anyMatch(Check::hasAlias)) {
            found.add(new Entry(By.ALIAS, "", live.key()));
        }
        if (!Instances.isNode(instance)) {
            found.add(new Entry(By.ID, instance.getId(), live.key()));
            found.add(new Entry(By.HOST, Instances.host(instance).toLowerCase(Locale.ROOT), live.key()));
            instance.getChecksList().forEach(check -> found.add(new Entry(By.CHECK, check.getName(), live.key())));
        }
        return found;
    }

    List<InstanceKey> find(By by, String name) {
        String wanted = by == By.HOST ? name.toLowerCase(Locale.ROOT) : name;
        return entries.subSet(new Entry(by, wanted, LOWEST), new Entry(by, wanted + '\0', LOWEST)).stream()
                .map(Entry::key)
                .toList();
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
