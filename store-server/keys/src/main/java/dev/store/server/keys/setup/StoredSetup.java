package dev.store.server.keys.setup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.api.v1.SetupItem;
import dev.store.api.v1.SetupKind;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.kernel.quota.Namespaces;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Reads the items of the setup from one view of the keyspace. */
record StoredSetup(KeyspaceView view, SetupParts parts) {
    Optional<KeyRecord> record(ItemId id) {
        return view.get(Scope.records(id.storedIn()).key(parts.of(id.kind()).key(id)), 0);
    }

    Optional<SetupItem> find(ItemId id) {
        SetupPart part = parts.of(id.kind());
        return record(id).flatMap(record -> item(part, id.storedIn(), part.key(id), record));
    }

    /** Whether the stored item is this one. The default instance stands for none. */
    boolean has(ItemId id, SetupItem item) {
        boolean none = item.equals(SetupItem.getDefaultInstance())
                || parts.of(id.kind()).isBlank(item);
        return find(id).equals(none ? Optional.empty() : Optional.of(item));
    }

    /** The items of a kind in one namespace, or in the whole cluster if the namespace is empty. */
    List<SetupItem> all(SetupKind kind, String namespace) {
        SetupPart part = parts.of(kind);
        Collection<String> homes = !ItemId.isStoredApart(kind)
                ? List.of(ScopedKey.DEFAULT_NAMESPACE)
                : namespace.isEmpty() ? Namespaces.all(view) : List.of(namespace);
        List<SetupItem> items = new ArrayList<>();
        for (String home : homes) {
            ByteString prefix = Scope.records(home).key(RecordKey.of(part.recordKind()));
            try (KeyspaceView.KeyCursor cursor = view.scan(KeyRange.prefix(prefix), 0)) {
                while (cursor.next()) {
                    item(part, home, ScopedKey.key(cursor.scopedKey()), cursor.keyRecord())
                            .filter(item ->
                                    namespace.isEmpty() || item.getNamespace().equals(namespace))
                            .ifPresent(items::add);
                }
            }
        }
        return items;
    }

    private static Optional<SetupItem> item(SetupPart part, String home, ByteString key, KeyRecord record) {
        try {
            return Optional.of(part.item(home, key, record.value())).filter(item -> !part.isBlank(item));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a record of the setup cannot be parsed", e);
        }
    }
}
