package dev.store.server.core.quota;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import java.util.ArrayList;
import java.util.List;

/** Lists the namespaces that contain data, and gives their key ranges. */
final class Namespaces {
    private static final ByteString END = ByteString.copyFrom(new byte[] {(byte) 0xff});

    private Namespaces() {}

    /** All scoped keys of a namespace. */
    static KeyRange range(String namespace) {
        ByteString keys = ScopedKey.prefix(namespace, ScopedKey.USER_AREA);
        return KeyRange.prefix(keys.substring(0, keys.size() - 1));
    }

    /** All namespaces in sorted order, with one seek for each. */
    static List<String> all(KeyspaceView view) {
        List<String> found = new ArrayList<>();
        KeyRange rest = new KeyRange(ByteString.EMPTY, END);
        while (true) {
            try (KeyspaceView.KeyCursor next = view.scan(rest, 0)) {
                if (!next.next()) {
                    return found;
                }
                String namespace = ScopedKey.namespace(next.scopedKey());
                found.add(namespace);
                rest = new KeyRange(range(namespace).end(), END);
            }
        }
    }
}
