package dev.store.server.configuration.content.schema;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigSchema;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.model.names.EntryName;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A schema that is attached to an entry or a group. It is compiled lazily. */
public final class AttachedSchema {
    private final EntryName name;
    private final ConfigSchemaRecord record;
    private final long revision;
    private final long atMs;
    /** The compiled schema is many times larger than its text, so it may be dropped under memory pressure. */
    private volatile SoftReference<JsonSchema> compiled = new SoftReference<>(null);

    /** A failed write is planned once more on a newer view, which should not spend a second budget on the same content. */
    private volatile SoftReference<OverBudget> overBudget = new SoftReference<>(null);

    private record OverBudget(EntryName entry, JsonNode content, StoreException error) {}

    public AttachedSchema(EntryName name, ConfigSchemaRecord record, KeyRecord row) {
        this.name = name;
        this.record = record;
        this.revision = row.modRevision();
        this.atMs = row.modifiedAtMs();
    }

    /** Creates a schema that is not stored, for a dry run. */
    public AttachedSchema(EntryName name, ByteString schema) {
        this.name = name;
        this.record = ConfigSchemaRecord.newBuilder().setSchema(schema).build();
        this.revision = 0;
        this.atMs = 0;
    }

    /** The revision at which the schema was attached. */
    public long revision() {
        return revision;
    }

    public List<JsonSchema.Violation> violations(JsonNode content) {
        return schema().violations(content);
    }

    private List<JsonSchema.Violation> violations(EntryName entry, JsonNode content) {
        OverBudget last = overBudget.get();
        if (last != null && last.entry.equals(entry) && last.content.equals(content)) {
            overBudget.clear();
            throw last.error;
        }
        try {
            return schema().violations(entry.toString(), content);
        } catch (StoreException e) {
            if (e.code() == ErrorCode.TOO_LARGE) {
                overBudget = new SoftReference<>(new OverBudget(entry, content, e));
            }
            throw e;
        }
    }

    /** Rejects content that violates the schema. */
    public void check(EntryName entry, JsonNode content) {
        List<JsonSchema.Violation> violations = violations(entry, content);
        if (!violations.isEmpty()) {
            JsonSchema.Violation first = violations.get(0);
            String more = violations.size() > 1 ? ", and " + (violations.size() - 1) + " more" : "";
            throw new StoreException(
                    ErrorCode.SCHEMA_VIOLATED,
                    "content of " + entry + " at \"" + first.path() + "\": " + first.reason() + more
                            + " (expected: content that satisfies the schema of " + name + ")",
                    Map.of("path", first.path(), "reason", first.reason(), "schema", name.toString()),
                    null);
        }
    }

    private JsonSchema schema() {
        JsonSchema known = compiled.get();
        if (known == null) {
            // Concurrent first uses may compile it twice, which is harmless.
            known = revision == 0
                    ? JsonSchema.compile(record.getSchema())
                    : JsonSchema.compileStored(record.getSchema());
            compiled = new SoftReference<>(known);
        }
        return known;
    }

    public int sizeBytes() {
        return record.getSerializedSize();
    }

    public ConfigSchema toProto() {
        return ConfigSchema.newBuilder()
                .setGroup(name.group())
                .setName(name.name())
                .setSchema(record.getSchema())
                .setAuthor(record.getAuthor())
                .setComment(record.getComment())
                .setSetAtMs(atMs)
                .setRevision(revision)
                .build();
    }
}
