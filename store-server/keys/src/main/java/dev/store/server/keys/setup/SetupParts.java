package dev.store.server.keys.setup;

import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.raft.keyspace.request.Requests;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** The kinds of items that the node's features have added. Thread-safe. */
public final class SetupParts {
    private final Map<SetupKind, SetupPart> parts = new ConcurrentSkipListMap<>();

    /** Adds a kind. Call it before the node serves requests. */
    public void add(SetupPart part) {
        parts.put(part.kind(), part);
    }

    SetupPart of(SetupKind kind) {
        SetupPart part = parts.get(kind);
        if (part == null) {
            throw Requests.invalid("kind: " + kind + " (expected: one of " + parts.keySet() + ")");
        }
        return part;
    }

    Set<SetupKind> kinds() {
        return parts.keySet();
    }

    /** The validated, canonical form of an item. */
    SetupItem canonical(SetupItem item) {
        ItemId id = ItemId.of(item);
        return id.naming(() -> of(id.kind()).canonical(item));
    }
}
