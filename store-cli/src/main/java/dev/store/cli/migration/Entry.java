package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A key or znode.
 *
 * @param value null only for a znode without data, which clients can tell from empty data
 * @param attributes Consul's flags or the znode's ACL, encoded; empty for no flags and for the open ACL
 * @param sequence the number of the znode's next sequential child
 * @param version in the target, the condition for a compare-and-set
 */
record Entry(ByteString key, @Nullable ByteString value, ByteString attributes, long sequence, long version) {
    int bytes() {
        return key.size() + (value == null ? 0 : value.size()) + attributes.size();
    }
}
