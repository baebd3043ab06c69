package dev.store.server.mesh.xds.resource;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Interns parsed resource names, because many clients subscribe to the same services. */
final class ResourceNameInterner {
    /** At this size the cache is cleared and refilled on demand, because most names are then not shared. */
    private static final int MAX_ENTRIES = 10_000;

    private record Key(String text, String namespace) {}

    private final Map<Key, ResourceName> known = new ConcurrentHashMap<>();

    /** Parses a name; null if it is invalid. */
    @Nullable
    ResourceName parse(String written, String ownNamespace) {
        Key key = new Key(written, ownNamespace);
        ResourceName before = known.get(key);
        if (before != null) {
            return before;
        }
        ResourceName name = ResourceName.parse(written, ownNamespace);
        if (name != null) {
            if (known.size() >= MAX_ENTRIES) {
                known.clear();
            }
            known.put(key, name);
        }
        return name;
    }
}
