package dev.store.server.kernel.records;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.ConfigRecord;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads the records of one namespace into the views, in key order. It skips the kinds that no view wants. Of a configuration entry's
 * versions it reads only those in use, directly after the head record, so that a start does not pay for history or deleted entries.
 */
record RecordLoader(KeyspaceView state, String namespace, Map<RecordKind, List<RecordView>> views) {
    void load() {
        KeyRange all = KeyRange.prefix(Scope.records(namespace).prefix());
        ByteString start = all.start();
        while (start != null) {
            start = loadUntilSkipped(new KeyRange(start, all.end()));
        }
    }

    /** Returns the end of the first kind that is skipped; null at the end of the range. */
    private @Nullable ByteString loadUntilSkipped(KeyRange range) {
        try (KeyspaceView.KeyCursor cursor = state.scan(range, 0)) {
            while (cursor.next()) {
                ByteString key = ScopedKey.key(cursor.scopedKey());
                RecordKind kind = RecordKind.of(key.byteAt(0)).orElse(null);
                if (kind == null || kind == RecordKind.CONFIG_VERSION || !views.containsKey(kind)) {
                    return KeyRange.successor(Scope.records(namespace).key(key.substring(0, 1)));
                }
                deliver(kind, key, cursor.keyRecord());
                if (kind == RecordKind.CONFIG && views.containsKey(RecordKind.CONFIG_VERSION)) {
                    loadVersions(key, ConfigHeads.parse(cursor.keyRecord().value()));
                }
            }
        }
        return null;
    }

    private void loadVersions(ByteString headKey, ConfigRecord head) {
        ByteString prefix = RecordKey.of(RecordKind.CONFIG_VERSION).concat(headKey.substring(1));
        for (long number : new long[] {head.getNewestVersion(), head.getGrayVersion()}) {
            if (number != 0 && ConfigHeads.isLive(head)) {
                ByteString key = RecordKey.numbered(prefix, number);
                state.get(Scope.records(namespace).key(key), 0)
                        .ifPresent(row -> deliver(RecordKind.CONFIG_VERSION, key, row));
            }
        }
    }

    private void deliver(RecordKind kind, ByteString key, KeyRecord row) {
        views.getOrDefault(kind, List.of()).forEach(view -> view.load(namespace, kind, key, row));
    }
}
