package dev.store.raft.keyspace;

import com.google.protobuf.ByteString;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One change of one key: a put or a deletion.
 *
 * @param scopedKey the {@linkplain ScopedKey scoped key}
 * @param revision the revision of the change
 * @param current the record that was put, or null if the key was deleted
 * @param previous the record before the change; null if there was none or if it is no longer available
 * @param atMs the leader's timestamp of the change, in ms since 1970
 * @param by the principal that made the change; empty for an anonymous caller
 */
public record KeyEvent(
        ByteString scopedKey,
        long revision,
        @Nullable KeyRecord current,
        @Nullable KeyRecord previous,
        long atMs,
        String by) {

    public KeyEvent {
        Objects.requireNonNull(scopedKey, "scopedKey");
        Objects.requireNonNull(by, "by");
    }

    /** Whether the key was deleted. */
    public boolean isDelete() {
        return current == null;
    }

    /** The approximate memory that the event retains, in bytes, for limiting buffers. */
    public int sizeBytes() {
        int size = 64 + scopedKey.size();
        size += current == null ? 0 : current.value().size() + 48;
        return size + (previous == null ? 0 : previous.value().size() + 48);
    }
}
