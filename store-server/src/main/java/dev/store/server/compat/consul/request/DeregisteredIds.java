package dev.store.server.compat.consul.request;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;

/**
 * Remembers the service ids that each host has recently deregistered through this member. Clients often deregister
 * twice, or send one more check report afterwards. Without this cache, such a request would reach the instance of
 * another host that uses the same id. Thread-safe.
 */
public final class DeregisteredIds {
    private static final int MAX_ENTRIES = 10_000;

    /** Only hashes are kept, because an id can be long. */
    private final Cache<HashCode, Boolean> ids =
            CacheBuilder.newBuilder().maximumSize(MAX_ENTRIES).build();

    public void add(String namespace, String host, String id) {
        ids.put(key(namespace, host, id), true);
    }

    boolean contains(String namespace, String host, String id) {
        return ids.getIfPresent(key(namespace, host, id)) != null;
    }

    private static HashCode key(String namespace, String host, String id) {
        return Hashing.sha256().hashString(String.join("\0", namespace, host, id), StandardCharsets.UTF_8);
    }
}
