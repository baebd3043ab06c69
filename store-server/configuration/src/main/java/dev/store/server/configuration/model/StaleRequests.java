package dev.store.server.configuration.model;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ChangeRequest;
import dev.store.api.v1.ReviewTarget;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.ChangeRequestRecord;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordCommand;
import java.util.Set;

/**
 * Keeps stale change requests stale when their entries are purged. A request for a record that did not exist has the base revision 0,
 * which would match again after the purge. The purge therefore replaces it with a revision that never matches.
 */
public final class StaleRequests {
    private static final long NEVER = -1;

    private StaleRequests() {}

    /** The kind of request that changes only this target. A request of the kind "apply" mixes entries and schemas. */
    public static String kindOf(String kind, ReviewTarget target) {
        return target.getSchema() ? "set_schema" : kind;
    }

    /** The kind of record that holds the base of each target, for a {@link ChangeRequest#getKind kind} of request. */
    public static RecordKind baseRecord(String kind) {
        return switch (kind) {
            case "set_schema", "delete_schema" -> RecordKind.CONFIG_SCHEMA;
            case "set_retention" -> RecordKind.CONFIG_POLICY;
            default -> RecordKind.CONFIG;
        };
    }

    /** Adds the writes to a command that purges entries of one namespace. Call it once, because a key can be put only once. */
    public static void keepStale(RecordCommand command, KeyspaceView view, Set<EntryName> purged) {
        if (purged.isEmpty()) {
            return;
        }
        String namespace = purged.iterator().next().namespace();
        KeyRange requests = KeyRange.prefix(Scope.records(namespace).key(RecordKey.of(RecordKind.CHANGE_REQUEST)));
        try (KeyspaceView.KeyCursor rows = view.scan(requests, 0)) {
            while (rows.next()) {
                ChangeRequestRecord request = ConfigHeads.parse(
                        ChangeRequestRecord.parser(), rows.keyRecord().value());
                ChangeRequestRecord marked = mark(request, view, namespace, purged);
                if (!marked.equals(request)) {
                    ByteString key = ScopedKey.key(rows.scopedKey());
                    command.whenModifiedAt(key, rows.keyRecord().modRevision()).put(key, marked);
                }
            }
        }
    }

    private static ChangeRequestRecord mark(
            ChangeRequestRecord request, KeyspaceView view, String namespace, Set<EntryName> purged) {
        ChangeRequestRecord.Builder marked = request.toBuilder();
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        // A closed request has no base revisions.
        for (int i = 0; i < request.getBaseRevisionsCount(); i++) {
            ReviewTarget target = request.getRequest().getTargets(i);
            RecordKind base = baseRecord(kindOf(request.getRequest().getKind(), target));
            EntryName name = new EntryName(namespace, target.getGroup(), target.getName());
            if (request.getBaseRevisions(i) == 0
                    && purged.contains(name)
                    && (base == RecordKind.CONFIG
                            || stored.row(name, name.key(base)).isPresent())) {
                marked.setBaseRevisions(i, NEVER);
            }
        }
        return marked.build();
    }
}
