package dev.store.server.configuration.delivery.spring;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Ints;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of the versions of entries, and of their parsed documents. It holds only those that are the same for every reader: no secret,
 * and nothing that uses another entry. Thread-safe.
 */
final class EntryCache {
    private static final int OVERHEAD_BYTES = 1_000;

    /** The revision tells a version from one with the same number before a purge. */
    private record Key(String namespace, ConfigKey entry, long version, long revision) {}

    /**
     * A version with its content.
     *
     * @param documents null until a request has parsed it
     * @param documentBytes their heap usage
     */
    record Loaded(ConfigEntry entry, @Nullable List<SpringDocument> documents, long documentBytes) {}

    private final Cache<Key, Loaded> versions = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(Runtime.getRuntime().maxMemory() / 32)
            .weigher((Key _, Loaded loaded) ->
                    Ints.saturatedCast(OVERHEAD_BYTES + loaded.entry.getSerializedSize() + loaded.documentBytes))
            .build();

    /** Returns null if the version is not cached. */
    @Nullable
    Loaded find(String namespace, ConfigEntry metadata) {
        return metadata.getSecret() ? null : versions.getIfPresent(key(namespace, metadata));
    }

    /** Caches a version whose placeholders have been resolved, if it is the same for every reader. */
    void offer(String namespace, Loaded loaded) {
        ConfigEntry entry = loaded.entry;
        if (entry.hasKey() && !entry.getSecret() && entry.getResolution().isEmpty()) {
            versions.put(key(namespace, entry), loaded);
        }
    }

    private static Key key(String namespace, ConfigEntry entry) {
        return new Key(namespace, entry.getKey(), entry.getVersion(), entry.getRevision());
    }
}
