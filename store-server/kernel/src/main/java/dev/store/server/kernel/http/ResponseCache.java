package dev.store.server.kernel.http;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.linecorp.armeria.common.HttpData;
import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of encoded responses, which all callers share until their data changes. The route checks each caller's permission first.
 * Thread-safe. Concurrent builds of one response are limited by the {@linkplain LargeHttpResponses permits} if it is large, and otherwise by
 * a {@link SingleFlight}.
 *
 * @param <K> everything that selects and formats the response; its string form is taken as its size
 */
public final class ResponseCache<K> {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;
    private static final int ENTRY_BYTES = 500;

    /** All caches of a process share one budget. */
    private static final Cache<Slot, Entry> ENTRIES = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(MAX_BYTES)
            .weigher((Slot slot, Entry entry) ->
                    ENTRY_BYTES + 2 * slot.key.toString().length() + (entry.body == null ? 0 : entry.body.sizeBytes()))
            .build();

    private record Slot(ResponseCache<?> owner, Object key) {}

    /** @param body null if the response is too large */
    private record Entry(long version, @Nullable EncodedBody body) {}

    /** The response for a version of its data; null if it is not cached. */
    public @Nullable EncodedBody find(K key, long version) {
        return find(key, version, version);
    }

    /** The response for any version in a range, inclusive. */
    public @Nullable EncodedBody find(K key, long oldest, long newest) {
        Entry entry = ENTRIES.getIfPresent(new Slot(this, key));
        return entry != null && oldest <= entry.version && entry.version <= newest ? entry.body : null;
    }

    /**
     * Encodes and caches a response. Returns null if it is too large even when compressed, so that it must be streamed.
     *
     * @param version it must have been read before the data, so that a change during the encoding invalidates the result
     */
    public @Nullable EncodedBody build(K key, long version, Supplier<Iterator<HttpData>> chunks) {
        Slot slot = new Slot(this, key);
        Entry entry = ENTRIES.getIfPresent(slot);
        if (entry == null || entry.version != version) {
            entry = new Entry(version, EncodedBody.of(chunks.get(), MAX_BYTES / 4));
            ENTRIES.put(slot, entry);
        }
        return entry.body;
    }
}
