package dev.store.server.keys.kv;

import com.google.protobuf.ByteString;
import dev.store.api.v1.KeyChange;
import dev.store.api.v1.KeyHistoryRequest;
import dev.store.api.v1.KeyHistoryResponse;
import dev.store.api.v1.KeyValue;
import dev.store.raft.keyspace.KeyEvent;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.request.Requests;

/**
 * Evaluates {@code KV.History}. A watch from an old revision returns the same changes, but oldest first, and it scans the
 * changes of all other keys to find them.
 */
final class KeyHistory {
    private KeyHistory() {}

    static void validate(KeyHistoryRequest request) {
        Requests.key(ScopedKey.DEFAULT_NAMESPACE, request.getKey());
        Requests.revision("max_revision", request.getMaxRevision());
        PageBudget.validate(request.getLimit());
    }

    static KeyHistoryResponse.Builder page(KeyspaceView view, String namespace, KeyHistoryRequest request) {
        KeyHistoryResponse.Builder page = KeyHistoryResponse.newBuilder().setCompactRevision(view.compactRevision());
        PageBudget budget = new PageBudget(request.getLimit());
        long newest = request.getMaxRevision() == 0 ? view.revision() : request.getMaxRevision();
        view.changes(Scope.user(namespace).key(request.getKey()), newest, event -> {
            if (!budget.allowsStep()) {
                page.setNextMaxRevision(event.revision());
                return false;
            }
            KeyChange change = change(request.getKey(), event, !request.getOmitValues());
            page.addChanges(change);
            budget.add(change.getSerializedSize());
            return true;
        });
        return page;
    }

    private static KeyChange change(ByteString key, KeyEvent event, boolean withValue) {
        KeyRecord put = event.current();
        if (put != null) {
            return KeyChange.newBuilder()
                    .setEntry(put.inEvent().toKeyValue(key, withValue))
                    .setValueSize(put.value().size())
                    .build();
        }
        return KeyChange.newBuilder()
                .setDeleted(true)
                .setEntry(KeyValue.newBuilder()
                        .setKey(key)
                        .setModRevision(event.revision())
                        .setModifiedAtMs(event.atMs())
                        .setModifiedBy(event.by()))
                .build();
    }
}
