package dev.store.server.configuration.content.format;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.format.ConfigTypes;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigType;
import dev.store.raft.HeapScale;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * A size-bounded LRU cache of content converted to JSON, so that a new version is not parsed once for each subscriber.
 * Thread-safe.
 */
public final class JsonCache {
    private static final long HELD_BYTES = (16L << 20) / HeapScale.divisor();

    /** The cache key. The checksum identifies the content, regardless of entry and version. */
    private record Key(ConfigType type, ByteString checksum, boolean documents) {}

    private final long maxHeldBytes;
    private final Cache<Key, ByteString> held;

    public JsonCache() {
        this(HELD_BYTES);
    }

    JsonCache(long maxHeldBytes) {
        this.maxHeldBytes = maxHeldBytes;
        this.held = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(maxHeldBytes)
                .weigher((Key _, ByteString json) -> bytes(json))
                .build();
    }

    /** Adds the JSON form of the content to an entry, if the content is structured and the JSON is not too large. */
    public ConfigEntry with(ConfigEntry entry) {
        if (entry.getDeleted() || entry.getMasked() || ConfigTypes.of(entry) == ConfigType.CONFIG_TYPE_TEXT) {
            return entry;
        }
        ByteString json = held(entry, false);
        if (!json.isEmpty()) {
            return entry.toBuilder().setJson(json).build();
        }
        ByteString documents =
                ConfigTypes.of(entry) == ConfigType.CONFIG_TYPE_YAML ? held(entry, true) : ByteString.EMPTY;
        return documents.isEmpty()
                ? entry
                : entry.toBuilder().setJsonDocuments(documents).build();
    }

    private ByteString held(ConfigEntry entry, boolean documents) {
        Key form = new Key(ConfigTypes.of(entry), entry.getChecksum(), documents);
        ByteString json = held.getIfPresent(form);
        if (json == null) {
            json = documents ? documents(entry) : of(entry);
            if (json.size() <= maxHeldBytes / 2) {
                held.put(form, json);
            }
        }
        return json;
    }

    /** Converts content to JSON; empty if it has no JSON form. */
    static ByteString of(ConfigEntry entry) {
        JsonNode tree = ContentParser.wholeTreeIfAny(ConfigTypes.of(entry), entry.getContent());
        ByteString json = tree == null ? null : JsonContent.write(tree, Limits.CONFIG_TREE_BYTES);
        return json == null ? ByteString.EMPTY : json;
    }

    private static ByteString documents(ConfigEntry entry) {
        List<JsonNode> documents = ContentParser.documentsIfAny(entry.getContent());
        ByteString json = documents.size() < 2
                ? null
                : JsonContent.write(JsonNodeFactory.instance.arrayNode().addAll(documents), Limits.CONFIG_TREE_BYTES);
        return json == null ? ByteString.EMPTY : json;
    }

    /** Includes the overhead of a map entry, because empty results are cached too. */
    private static int bytes(ByteString json) {
        return json.size() + 256;
    }

    long heldBytes() {
        return held.asMap().values().stream().mapToLong(JsonCache::bytes).sum();
    }
}
