package dev.store.server.keys.kv;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessAction;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.KeySummary;
import dev.store.raft.access.ConsulKeys;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a namespace that one caller may read, in one view of the keyspace.
 *
 * <p>Only the ranges of the caller's grants are scanned. The keys outside them therefore affect neither the results,
 * nor the point at which a page ends, nor the number of keys examined.
 */
final class ReadableKeys {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();
    private static final int PREVIEW_BYTES = 128;

    private final KeyspaceView view;
    private final String namespace;
    private final PermissionSet permissions;
    private final ByteString scopePrefix;

    ReadableKeys(KeyspaceView view, String namespace, PermissionSet permissions) {
        this.view = view;
        this.namespace = namespace;
        this.permissions = permissions;
        this.scopePrefix = Scope.user(namespace).prefix();
    }

    /** Opens a cursor over the keys that have the prefix and are not less than {@code start}. */
    Cursor cursor(ByteString prefix, ByteString start) {
        return new Cursor(scoped(prefix), scoped(start));
    }

    /** A granted range is not enough for the Consul adapter's session keys and companion keys. */
    private boolean isVisible(ByteString key) {
        NameRange names = ConsulKeys.neededToList(key);
        return permissions.allows(RequiredPermission.read(AccessKind.ACCESS_KIND_KEYS, namespace, names));
    }

    private ByteString scoped(ByteString key) {
        return scopePrefix.concat(key);
    }

    private static ByteString max(ByteString a, ByteString b) {
        return ORDER.compare(a, b) >= 0 ? a : b;
    }

    /** Iterates in ascending key order. It starts before the first key. */
    final class Cursor implements AutoCloseable {
        private final Iterator<NameRange> granted = permissions
                .allowedNames(AccessAction.ACCESS_ACTION_READ, AccessKind.ACCESS_KIND_KEYS, namespace)
                .iterator();
        private final ByteString end;

        /** The scoped key at which the next scan starts. */
        private ByteString position;

        /** The scoped end of the current granted range, cut off at {@link #end}. */
        private ByteString rangeEnd = ByteString.EMPTY;

        private KeyspaceView.@Nullable KeyCursor scan;
        private ByteString key = ByteString.EMPTY;

        private Cursor(ByteString scopedPrefix, ByteString scopedStart) {
            end = KeyRange.successor(scopedPrefix);
            position = max(scopedPrefix, scopedStart);
        }

        /** Moves to the next key; false if there is none. */
        boolean next() {
            for (KeyspaceView.KeyCursor open = openScan(); open != null; open = openScan()) {
                while (open.next()) {
                    key = open.scopedKey().substring(scopePrefix.size());
                    if (isVisible(key)) {
                        return true;
                    }
                }
                position = rangeEnd;
                close();
            }
            return false;
        }

        /** Seeks past all keys that start with a prefix of the current key, without reading them. */
        void skip(ByteString prefix) {
            position = KeyRange.successor(scoped(prefix));
            close();
        }

        ByteString key() {
            return key;
        }

        KeySummary summary() {
            KeyRecord found =
                    Objects.requireNonNull(scan, "next() was not called").keyRecord();
            ByteString preview = found.value()
                    .substring(0, Math.min(PREVIEW_BYTES, found.value().size()));
            return KeySummary.newBuilder()
                    .setEntry(found.toKeyValue(key, false))
                    .setValueSize(found.value().size())
                    // A substring would keep the whole value in memory.
                    .setValuePreview(ByteString.copyFrom(preview.asReadOnlyByteBuffer()))
                    .build();
        }

        /** The open scan, or else a new one of the next granted range; null if no range is left. */
        private KeyspaceView.@Nullable KeyCursor openScan() {
            while (scan == null) {
                if (ORDER.compare(position, rangeEnd) < 0) {
                    scan = view.scan(new KeyRange(position, rangeEnd), 0);
                } else if (granted.hasNext()) {
                    NameRange range = granted.next();
                    position = max(position, scoped(range.from()));
                    ByteString to = range.to() == null ? end : scoped(range.to());
                    rangeEnd = ORDER.compare(to, end) < 0 ? to : end;
                } else {
                    return null;
                }
            }
            return scan;
        }

        @Override
        public void close() {
            if (scan != null) {
                scan.close();
                scan = null;
            }
        }
    }
}
