package dev.store.spring.config;

import dev.store.api.configuration.ConfigName;
import dev.store.spring.config.StartValues.Missed;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The entries whose newest content takes full effect only at the next start. A value can come from several entries, so all
 * entries that changed together with a missed value count. Not thread-safe.
 */
final class PendingRestart {
    /** For each such entry, its last content that took full effect; empty if it did not exist. */
    private final Map<String, Optional<EntryContent>> applied = new HashMap<>();

    private Map<Missed, String> missed = Map.of();

    /** Notes a successful refresh from one set of contents to another, after which these values are missed. */
    void refreshed(Map<String, EntryContent> before, Map<String, EntryContent> after, Map<Missed, String> nowMissed) {
        if (!missed.entrySet().containsAll(nowMissed.entrySet())) {
            Set<String> names = new HashSet<>(before.keySet());
            names.addAll(after.keySet());
            names.forEach(name -> applied.putIfAbsent(name, Optional.ofNullable(before.get(name))));
        }
        missed = nowMissed;
        applied.entrySet()
                .removeIf(entry ->
                        missed.isEmpty() || entry.getValue().equals(Optional.ofNullable(after.get(entry.getKey()))));
    }

    Set<ConfigName> entries() {
        return applied.keySet().stream().map(ConfigName::of).collect(Collectors.toUnmodifiableSet());
    }

    Set<Missed> missed() {
        return Set.copyOf(missed.keySet());
    }
}
