package dev.store.server.configuration.release;

import dev.store.api.Limits;
import dev.store.api.v1.ConfigPublishRequest;
import dev.store.api.v1.ConfigSchema;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.ConfigRequests;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that a validation uses in place of the attached ones, so that schemas and content can change together. An
 * empty schema stands for none.
 */
final class AssumedSchemas {
    static final AssumedSchemas NONE = new AssumedSchemas(Map.of());

    /** Assumes that no schema is attached. */
    static final AssumedSchemas IGNORED = new AssumedSchemas(Map.of());

    /** Two schemas can apply to each draft: its own and that of its group. */
    private static final int MAX_SCHEMAS = 2 * Limits.CONFIG_RELEASE_ENTRIES;

    private final Map<EntryName, AttachedSchema> schemas;

    AssumedSchemas(Map<EntryName, AttachedSchema> schemas) {
        this.schemas = schemas;
    }

    static AssumedSchemas of(String namespace, ConfigPublishRequest request) {
        int count = request.getAssumedSchemasCount();
        if (count > MAX_SCHEMAS) {
            throw ConfigRequests.tooLarge("assumed_schemas", String.valueOf(count), MAX_SCHEMAS);
        }
        Map<EntryName, AttachedSchema> schemas = new HashMap<>();
        for (ConfigSchema schema : request.getAssumedSchemasList()) {
            ConfigRequests.schema(schema.getSchema());
            EntryName name = ConfigRequests.entryOrGroup(namespace, schema.getGroup(), schema.getName());
            schemas.put(name, new AttachedSchema(name, schema.getSchema()));
        }
        return new AssumedSchemas(schemas);
    }

    /** Returns the schema of an entry or a group, or null if it has none. */
    @Nullable
    AttachedSchema schema(ConfigView view, EntryName name) {
        AttachedSchema assumed = schemas.get(name);
        if (assumed == null) {
            return this == IGNORED ? null : view.schema(name);
        }
        return assumed.sizeBytes() == 0 ? null : assumed;
    }
}
