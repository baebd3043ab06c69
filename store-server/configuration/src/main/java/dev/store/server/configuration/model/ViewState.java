package dev.store.server.configuration.model;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.content.schema.AttachedSchema;
import dev.store.server.configuration.model.names.EntryName;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** The complete state of {@link ConfigView}. A reload replaces it as a whole. */
final class ViewState {
    final NavigableMap<EntryName, EntryState> entries = new ConcurrentSkipListMap<>();
    final NavigableMap<EntryName, AttachedSchema> schemas = new ConcurrentSkipListMap<>();
    final NavigableMap<EntryName, ConfigPolicyRecord> policies = new ConcurrentSkipListMap<>();
    /** The entries with an active canary release. */
    final Set<EntryName> canaries = new ConcurrentSkipListSet<>();

    final ActiveReleases releases = new ActiveReleases();
    final ContentCache contents;

    ViewState(ContentCache contents) {
        this.contents = contents;
    }

    void putSchema(EntryName name, @Nullable KeyRecord row) {
        if (row == null) {
            schemas.remove(name);
            return;
        }
        try {
            schemas.put(name, new AttachedSchema(name, ConfigSchemaRecord.parseFrom(row.value()), row));
        } catch (InvalidProtocolBufferException e) {
            throw ConfigKeyspaceReader.corrupt(name, e);
        }
    }

    void putPolicy(EntryName name, @Nullable KeyRecord row) {
        if (row == null) {
            policies.remove(name);
            return;
        }
        try {
            policies.put(name, ConfigPolicyRecord.parseFrom(row.value()));
        } catch (InvalidProtocolBufferException e) {
            throw ConfigKeyspaceReader.corrupt(name, e);
        }
    }
}
