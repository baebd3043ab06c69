package dev.store.server.compat.xds;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Names as clients write them, each read and kept once: a thousand clients name the same services. */
final class SharedNames {
    /** Past it they are forgotten, and known again as they come: most of them were then not shared. */
    private static final int MOST = 10_000;

    private record Written(String text, String namespace) {}

    private final Map<Written, ResourceName> known = new ConcurrentHashMap<>();

    /** Null if nothing can be called like this. */
    @Nullable
    ResourceName parse(String written, String ownNamespace) {
        Written key = new Written(written, ownNamespace);
        ResourceName before = known.get(key);
        if (before != null) {
            return before;
        }
        ResourceName name = ResourceName.parse(written, ownNamespace);
        if (name != null) {
            if (known.size() >= MOST) {
                known.clear();
            }
            known.put(key, name);
        }
        return name;
    }
}
