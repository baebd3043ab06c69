package dev.store.server.backup;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.v1.ZnodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The access control that lies beside the data of one state: its approval rules, and the ACLs that restrict its znodes. A restore
 * adds them to an earlier state. It removes none there, because the data that they protect comes back.
 */
final class DataGuards {
    /** A record that an earlier state lacks, or has with another ACL. */
    record Missing(String namespace, ByteString key, ByteString value, String description) {}

    // By scoped key. The znodes have no data.
    private final SortedMap<ByteString, ByteString> rules = sorted();
    private final SortedMap<ByteString, ZnodeRecord> znodes = sorted();

    DataGuards(KeyspaceView state) {
        for (String namespace : state.namespaces()) {
            scan(state, namespace, RecordKind.APPROVAL_RULE, (key, rule) -> rules.put(key, rule.value()));
            scan(state, namespace, RecordKind.ZNODE, (key, stored) -> {
                ZnodeRecord znode = ZnodeKeys.parse(ZnodeRecord.parser(), stored);
                if (znode.getAclCount() > 0 && stored.leaseId() == 0) {
                    znodes.put(key, znode.toBuilder().clearData().build());
                }
            });
        }
    }

    static <V> SortedMap<ByteString, V> sorted() {
        return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    }

    private static void scan(
            KeyspaceView state, String namespace, RecordKind kind, BiConsumer<ByteString, KeyRecord> action) {
        try (KeyspaceView.KeyCursor records =
                state.scan(KeyRange.prefix(Scope.records(namespace).key(RecordKey.of(kind))), 0)) {
            while (records.next()) {
                action.accept(records.scopedKey(), records.keyRecord());
            }
        }
    }

    /** The records that give an earlier state these guards. */
    List<Missing> missingIn(KeyspaceView earlier) {
        List<Missing> missing = new ArrayList<>();
        rules.forEach((key, rule) -> {
            if (earlier.get(key, 0).filter(old -> old.value().equals(rule)).isEmpty()) {
                missing.add(missing(key, rule, "set an approval rule"));
            }
        });
        znodes.forEach((key, znode) -> earlier.get(key, 0)
                .map(old -> ZnodeKeys.parse(ZnodeRecord.parser(), old))
                // A node that was created again at that path is another one.
                .filter(old ->
                        old.getCzxid() == znode.getCzxid() && !old.getAclList().equals(znode.getAclList()))
                .map(old ->
                        old.toBuilder().clearAcl().addAllAcl(znode.getAclList()).setAversion(znode.getAversion()))
                .ifPresent(guarded -> missing.add(missing(
                        key,
                        guarded.build().toByteString(),
                        "changed the ACL of " + ZnodeKeys.path(ScopedKey.key(key))))));
        return missing;
    }

    private static Missing missing(ByteString scopedKey, ByteString value, String change) {
        String namespace = ScopedKey.namespace(scopedKey);
        return new Missing(namespace, ScopedKey.key(scopedKey), value, change + " in namespace " + namespace);
    }
}
