package dev.store.server.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.AccessLoginRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The stored mode, users, roles, tokens and logins of one state.
 *
 * @param values by record key
 */
record AccessRecords(SortedMap<ByteString, ByteString> values) {

    static final Scope SCOPE = Scope.records(ScopedKey.DEFAULT_NAMESPACE);

    private static final List<RecordKind> KINDS =
            List.of(RecordKind.ACCESS_MODE, RecordKind.USER, RecordKind.ROLE, RecordKind.TOKEN, RecordKind.LOGIN);

    static AccessRecords of(KeyspaceView state) {
        SortedMap<ByteString, ByteString> values = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        for (RecordKind kind : KINDS) {
            try (KeyspaceView.KeyCursor records = state.scan(KeyRange.prefix(SCOPE.key(RecordKey.of(kind))), 0)) {
                while (records.next()) {
                    values.put(
                            ScopedKey.key(records.scopedKey()),
                            records.keyRecord().value());
                }
            }
        }
        return new AccessRecords(values);
    }

    /**
     * The records that a later state has added or changed, without logins. A running cluster creates and renews those all the time, so
     * nodes that are restored one after another would not agree on them.
     */
    SortedMap<ByteString, ByteString> writtenIn(AccessRecords later) {
        SortedMap<ByteString, ByteString> written = new TreeMap<>(later.values);
        written.entrySet()
                .removeIf(entry -> kind(entry.getKey()) == RecordKind.LOGIN
                        || entry.getValue().equals(values.get(entry.getKey())));
        return written;
    }

    /** The keys of the records that a later state lacks. */
    List<ByteString> deletedIn(AccessRecords later) {
        return values.keySet().stream()
                .filter(key -> !later.values.containsKey(key))
                .toList();
    }

    /** Names the changes up to a later state, beginning with those that can grant access. The expiry of a login is none. */
    List<String> describeChanges(AccessRecords later, long nowMs) throws InvalidProtocolBufferException {
        List<String> changes = new ArrayList<>();
        for (Map.Entry<ByteString, ByteString> entry : writtenIn(later).entrySet()) {
            boolean added = !values.containsKey(entry.getKey()) && kind(entry.getKey()) != RecordKind.ACCESS_MODE;
            changes.add((added ? "added " : "changed ") + describe(entry.getKey()));
        }
        for (ByteString key : deletedIn(later)) {
            if (kind(key) != RecordKind.LOGIN
                    || AccessLoginRecord.parseFrom(values.getOrDefault(key, ByteString.EMPTY))
                                    .getExpiresAtMs()
                            > nowMs) {
                changes.add("removed " + describe(key));
            }
        }
        return changes.stream().distinct().toList();
    }

    private static String describe(ByteString key) {
        RecordKind kind = kind(key);
        if (kind == RecordKind.ACCESS_MODE) {
            return "the mode";
        }
        String name = RecordKey.parts(key, 1).getFirst();
        return kind == RecordKind.LOGIN ? "logins of " + name : kind.name().toLowerCase(Locale.ROOT) + " " + name;
    }

    private static RecordKind kind(ByteString key) {
        return RecordKind.of(key.byteAt(0)).orElseThrow();
    }
}
