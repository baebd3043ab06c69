package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A key or znode.
 *
 * @param value null only for a znode without data, which clients can tell from empty data
 * @param attributes Consul's flags and lock index or the znode's ACL, encoded; empty for zeros and for the open ACL
 * @param expiry null if only a client deletes the entry
 */
record Entry(
        ByteString key,
        @Nullable ByteString value,
        ByteString attributes,
        EntryMetadata metadata,
        @Nullable Expiry expiry) {
    int bytes() {
        return key.size() + (value == null ? 0 : value.size()) + attributes.size();
    }

    Entry with(@Nullable Expiry other) {
        return new Entry(key, value, attributes, metadata, other);
    }
}
