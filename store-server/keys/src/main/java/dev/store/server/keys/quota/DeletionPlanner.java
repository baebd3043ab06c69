package dev.store.server.keys.quota;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.TxnOp;
import dev.store.raft.Caller;
import dev.store.raft.Replica;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.lease.LeaseState;
import dev.store.raft.v1.Area;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ZnodeCommand;
import dev.store.raft.v1.ZnodeOp;
import dev.store.raft.v1.ZnodeWrites;
import dev.store.server.kernel.records.ConfigHeads;
import dev.store.server.kernel.records.RecordCommand;
import dev.store.server.kernel.records.VersionFloors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Plans the commands that delete a namespace. Records that belong together go in one transaction, so the namespace is valid after
 * every command, and a deletion can stop anywhere. An instance plans from one view of the keyspace.
 */
final class DeletionPlanner {
    /**
     * One command of a stage.
     *
     * @param command null if the stage has nothing to delete
     * @param more whether the stage needs further commands
     */
    record Step(@Nullable Command command, long items, boolean more) {
        static final Step NONE = new Step(null, 0, false);
    }

    /**
     * The stages, in order. Lock queues go before the leases, so that a waiter does not inherit a lock. So do instances, which would
     * otherwise all fail first. Those that mirror znodes return until the znodes are gone. Approval rules protect the rest until the end.
     */
    static final List<Function<DeletionPlanner, Step>> STAGES = List.of(
            planner -> planner.records(1, RecordKind.LOCK_WAITER, RecordKind.LOCK_OWNER),
            DeletionPlanner::instances,
            DeletionPlanner::leases,
            planner -> planner.records(1, RecordKind.BARRIER, RecordKind.BARRIER_PARTY),
            DeletionPlanner::keys,
            DeletionPlanner::znodes,
            DeletionPlanner::instances,
            DeletionPlanner::services,
            planner -> planner.records(0, RecordKind.CHANGE_REQUEST, RecordKind.CHANGE_CONTENT),
            planner -> planner.records(
                    0, RecordKind.CONFIG_RELEASE, RecordKind.CONFIG_RELEASE_STEP, RecordKind.CONFIG_USE),
            planner -> planner.records(
                    2, RecordKind.CONFIG, RecordKind.CONFIG_DELETED, RecordKind.CONFIG_GRAY, RecordKind.CONFIG_VERSION),
            planner -> planner.records(2, RecordKind.CONFIG_SCHEMA, RecordKind.CONFIG_POLICY),
            planner -> planner.records(0, RecordKind.ORIGIN, RecordKind.REGION_HOME, RecordKind.APPROVAL_RULE));

    /** The kinds whose numbers must not be used again. */
    private static final Set<RecordKind> NUMBERED =
            Set.of(RecordKind.CONFIG, RecordKind.CONFIG_DELETED, RecordKind.CHANGE_REQUEST);

    /** A command covers about this many keys or bytes of one kind. */
    private static final int MAX_KEYS = 2_000;

    private static final long MAX_BYTES = 16L << 20;

    /** The commands for znodes name every path, and must stay below the size of a request. */
    private static final int MAX_PATH_BYTES = 1 << 20;

    private final Replica replica;
    private final KeyspaceView view;
    private final Caller caller;
    private final Scope scope;

    DeletionPlanner(Replica replica, KeyspaceView view, Caller caller) {
        this.replica = replica;
        this.view = view;
        this.caller = caller;
        this.scope = Scope.records(caller.namespace());
    }

    private Step leases() {
        RecordCommand command = command();
        long items = 0;
        for (LeaseState lease : replica.leases()) {
            if (lease.namespace().equals(caller.namespace())) {
                if (items > 0 && items + lease.attachedKeys() >= MAX_KEYS) {
                    return new Step(command.build(), items, true);
                }
                command.revoke(lease.id());
                items += 1 + lease.attachedKeys();
            }
        }
        return items == 0 ? Step.NONE : new Step(command.build(), items, false);
    }

    private Step keys() {
        Page page = page(Scope.user(caller.namespace()).prefix());
        if (page.keys().isEmpty()) {
            return Step.NONE;
        }
        // The end of a span is exclusive, and the successor of the longest key is too long.
        RecordCommand command = RecordCommand.by(caller).asPurge().delete(page.last());
        if (page.keys().size() > 1) {
            command.deleteBetween(page.keys().get(0), page.last());
        }
        return new Step(
                command.build().toBuilder().setArea(Area.AREA_USER).build(),
                page.keys().size(),
                page.more());
    }

    /** A small tree goes at once. Only a complete deletion keeps the parents' counts of children right. */
    private Step znodes() {
        Page page = page(all(RecordKind.ZNODE).start());
        if (page.more()) {
            return leaves();
        }
        RecordCommand command = command();
        long items = 0;
        for (RecordKind kind : List.of(RecordKind.ZNODE, RecordKind.ZNODE_CHILDREN, RecordKind.ZNODE_MULTI)) {
            items += view.count(all(kind), 0);
            command.deleteAll(RecordKey.of(kind));
        }
        return items == 0 ? Step.NONE : new Step(command.build(), items, false);
    }

    /** Shrinks a large tree with ZooKeeper's own deletion, which only an internal job may send without a session. */
    private Step leaves() {
        ZnodeWrites.Builder writes = ZnodeWrites.newBuilder();
        int bytes = 0;
        try (KeyspaceView.KeyCursor rows = view.scan(all(RecordKind.ZNODE), 0)) {
            while (writes.getTxnsCount() < MAX_KEYS && bytes < MAX_PATH_BYTES && rows.next()) {
                String path = ZnodeKeys.path(ScopedKey.key(rows.scopedKey()));
                KeyRecord counts = view.get(scope.key(RecordKey.of(RecordKind.ZNODE_CHILDREN, path)), 0)
                        .orElse(null);
                Znode node = Znode.of(rows.keyRecord(), null).withChildren(counts);
                if (!Znode.BUILT_IN.containsKey(path) && node.children() == 0) {
                    bytes += rows.scopedKey().size();
                    writes.addTxnsBuilder()
                            .addOpsBuilder()
                            .setType(ZnodeOp.Type.TYPE_DELETE)
                            .setZnode(path)
                            .setVersion(-1);
                }
            }
        }
        Command command = Caller.job("namespace-deletion")
                .in(caller.namespace())
                .command()
                .setArea(Area.AREA_RECORDS)
                .setZnode(ZnodeCommand.newBuilder().setWrites(writes))
                .build();
        return new Step(command, writes.getTxnsCount(), true);
    }

    private Step services() {
        RecordCommand command = command().whenNoneStartsWith(RecordKey.of(RecordKind.INSTANCE));
        return records(command, 1, List.of(RecordKind.SERVICE));
    }

    private Step records(int parts, RecordKind... kinds) {
        return records(command(), parts, List.of(kinds));
    }

    /**
     * Deletes the records of several kinds up to the same name.
     *
     * @param parts how many parts of a key are the name; 0 for the whole key
     */
    private Step records(RecordCommand command, int parts, List<RecordKind> kinds) {
        Optional<ByteString> lastName = kinds.stream()
                .map(kind -> page(all(kind).start()))
                .filter(Page::more)
                .map(page -> name(page.last(), parts))
                .min(ByteString.unsignedLexicographicalComparator());
        VersionFloors floors = VersionFloors.of(view, caller.namespace());
        long items = 0;
        for (RecordKind kind : kinds) {
            ByteString start = RecordKey.of(kind);
            ByteString end = KeyRange.successor(start.concat(lastName.orElse(ByteString.EMPTY)));
            try (KeyspaceView.KeyCursor rows = view.scan(new KeyRange(scope.key(start), scope.key(end)), 0)) {
                while (rows.next()) {
                    items++;
                    raise(floors, kind, ScopedKey.key(rows.scopedKey()), rows.keyRecord());
                }
            }
            // Permissions follow from the common prefix of a span, so it must not reach the next kind.
            KeySelector keys = lastName.isPresent()
                    ? KeySelector.newBuilder()
                            .setSpan(KeySpan.newBuilder().setStart(start).setEnd(end))
                            .build()
                    : KeySelector.newBuilder().setPrefix(start).build();
            if (NUMBERED.contains(kind)) {
                command.whenNonePutAfter(keys, view.revision());
            }
            command.then(TxnOp.newBuilder()
                    .setDelete(Delete.newBuilder().setKeys(keys))
                    .build());
        }
        return items == 0 ? Step.NONE : new Step(floors.writeTo(command).build(), items, lastName.isPresent());
    }

    private static ByteString name(ByteString key, int parts) {
        return parts == 0
                ? key.substring(1)
                : ByteString.copyFromUtf8(String.join("\0", RecordKey.parts(key, parts)) + "\0");
    }

    private static void raise(VersionFloors floors, RecordKind kind, ByteString key, KeyRecord row) {
        if (kind == RecordKind.CHANGE_REQUEST) {
            floors.raise(VersionFloors.CHANGE_REQUESTS, RecordKey.number(key));
        } else if (NUMBERED.contains(kind)) {
            ConfigRecord head = kind == RecordKind.CONFIG
                    ? ConfigHeads.parse(row.value())
                    : ConfigHeads.parseArchived(row.value()).getHead();
            floors.raise(String.join("/", RecordKey.parts(key, 2)), head.getLastVersion());
        }
    }

    private RecordCommand command() {
        return RecordCommand.by(caller)
                .asPurge()
                .whenNonePutAfter(RecordKey.of(RecordKind.APPROVAL_RULE), view.revision());
    }

    private KeyRange all(RecordKind kind) {
        return KeyRange.prefix(scope.key(RecordKey.of(kind)));
    }

    /** The first keys with a prefix, relative to their scope. */
    private record Page(List<ByteString> keys, boolean more) {
        ByteString last() {
            return keys.get(keys.size() - 1);
        }
    }

    private Page page(ByteString scopedPrefix) {
        List<ByteString> keys = new ArrayList<>();
        long bytes = 0;
        try (KeyspaceView.KeyCursor rows = view.scan(KeyRange.prefix(scopedPrefix), 0)) {
            while (rows.next()) {
                if (keys.size() == MAX_KEYS || bytes > MAX_BYTES) {
                    return new Page(keys, true);
                }
                keys.add(ScopedKey.key(rows.scopedKey()));
                bytes += rows.scopedKey().size() + rows.keyRecord().value().size();
            }
        }
        return new Page(keys, false);
    }

    private Step instances() {
        return records(3, RecordKind.INSTANCE, RecordKind.HEARTBEAT, RecordKind.CHECK, RecordKind.OVERRIDE);
    }
}
