package dev.store.server.core.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigType;
import org.jspecify.annotations.Nullable;

/** Reads contents of configuration, for those to whom they have a meaning. */
@FunctionalInterface
public interface ContentTrees {
    /**
     * The content as a tree, in which YAML's numbers and booleans are {@link WrittenScalar}s; null if it has no such shape.
     *
     * @param group group of its entry, for messages
     * @param name name of its entry, for messages
     * @throws StoreException with CONTENT_MALFORMED if it is not well-formed
     */
    @Nullable
    JsonNode tree(String group, String name, ConfigType type, ByteString content);
}
