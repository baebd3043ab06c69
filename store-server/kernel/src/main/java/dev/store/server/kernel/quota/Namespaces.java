package dev.store.server.kernel.quota;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.kernel.records.VersionFloors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Lists the namespaces that contain data, and gives their key ranges. */
public final class Namespaces {
    private static final ByteString END = ByteString.copyFrom(new byte[] {(byte) 0xff});

    /** All scoped keys of all namespaces. */
    public static final KeyRange EVERYTHING = new KeyRange(ByteString.EMPTY, END);

    private Namespaces() {}

    /** All scoped keys of a namespace. */
    public static KeyRange range(String namespace) {
        ByteString keys = ScopedKey.prefix(namespace, ScopedKey.USER_AREA);
        return KeyRange.prefix(keys.substring(0, keys.size() - 1));
    }

    /** All namespaces with data, in sorted order. */
    public static List<String> all(KeyspaceView view) {
        return list(view, "", Integer.MAX_VALUE, namespace -> !isEmpty(view, namespace));
    }

    /** Whether a namespace has no key and no record, apart from its {@link VersionFloors}. */
    public static boolean isEmpty(KeyspaceView view, String namespace) {
        ByteString floors = Scope.records(namespace).key(VersionFloors.KEY);
        try (KeyspaceView.KeyCursor rows = view.scan(range(namespace), 0)) {
            while (rows.next()) {
                if (!rows.scopedKey().startsWith(floors)) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * The first wanted namespaces in sorted order.
     *
     * @param after only later names are listed; empty for all
     */
    public static List<String> list(KeyspaceView view, String after, int limit, Predicate<String> wanted) {
        List<String> found = new ArrayList<>();
        ByteString start = after.isEmpty() ? ByteString.EMPTY : range(after).end();
        while (found.size() < limit) {
            try (KeyspaceView.KeyCursor next = view.scan(new KeyRange(start, END), 0)) {
                if (!next.next()) {
                    break;
                }
                String namespace = ScopedKey.namespace(next.scopedKey());
                if (wanted.test(namespace)) {
                    found.add(namespace);
                }
                start = range(namespace).end();
            }
        }
        return found;
    }
}
