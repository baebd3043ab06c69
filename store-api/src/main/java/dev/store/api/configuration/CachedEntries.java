package dev.store.api.configuration;

import dev.store.api.Internal;
import dev.store.api.v1.ConfigSubscription;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads the cache of a subscription that did not resolve placeholders, for a framework that now uses a resolved one. */
@Internal
public final class CachedEntries {
    private CachedEntries() {}

    /** Returns those of the entries that existed, in the given order; empty unless the cache is complete and readable. */
    public static Optional<List<ConfigVersion>> read(Path directory, String namespace, List<String> entries) {
        List<ConfigName> names = entries.stream().map(ConfigName::of).toList();
        ConfigSubscription.Builder subscription = ConfigSubscription.newBuilder();
        names.forEach(name -> subscription.addEntries(name.toKey()));
        ConfigCache cache = new ConfigCache(directory, namespace, false);
        try {
            return cache.isComplete(subscription.build())
                    ? Optional.of(names.stream()
                            .flatMap(name -> cache.read(name).stream())
                            .filter(version -> !version.deleted())
                            .toList())
                    : Optional.empty();
        } catch (UncheckedIOException e) {
            return Optional.empty();
        }
    }
}
