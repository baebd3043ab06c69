package dev.store.server.configuration.content.rules;

import com.google.protobuf.ByteString;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigType;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Parses configuration contents, for modules that interpret them. */
@FunctionalInterface
public interface ContentTrees {
    /**
     * Parses the content into a tree in which YAML's numbers and booleans are {@link WrittenScalar}s. Returns null if
     * the content has no tree structure.
     *
     * @param group the entry's group, for error messages
     * @param name the entry's name, for error messages
     * @throws StoreException with CONTENT_MALFORMED if it is not well-formed
     */
    @Nullable
    JsonNode tree(String group, String name, ConfigType type, ByteString content);
}
