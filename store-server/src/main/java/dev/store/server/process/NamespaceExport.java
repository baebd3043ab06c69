package dev.store.server.process;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigSchema;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.secret.OfflineSecrets;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Writes a part of a restored state to files of length-delimited {@code store.v1} messages, which the command line applies. */
record NamespaceExport(KeyspaceView view, String namespace, Path directory) {

    /** Writes the file {@code keys}, in key order. */
    void keys(ByteString prefix) throws IOException {
        try (OutputStream out = create("keys");
                KeyspaceView.KeyCursor keys =
                        view.scan(KeyRange.prefix(Scope.user(namespace).key(prefix)), 0)) {
            while (keys.next()) {
                keys.keyRecord()
                        .toKeyValue(ScopedKey.key(keys.scopedKey()), true)
                        .writeDelimitedTo(out);
            }
        }
    }

    /** Writes the file {@code entries}, with the newest versions. Secrets stay masked unless they are named. */
    void entries(Predicate<String> groups, List<String> namedSecrets, Optional<Path> keyFile) throws IOException {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        OfflineSecrets secrets = new OfflineSecrets(view, keyFile);
        try (OutputStream out = create("entries");
                KeyspaceView.KeyCursor rows = view.scan(records(RecordKind.CONFIG), 0)) {
            while (rows.next()) {
                EntryName name = EntryName.of(namespace, ScopedKey.key(rows.scopedKey()));
                ConfigRecord head = ConfigRecord.parseFrom(rows.keyRecord().value());
                if (groups.test(name.group()) && !head.getDeleted() && head.getNewestVersion() != 0) {
                    ConfigEntry entry = stored.version(name, head.getNewestVersion());
                    boolean reveal = entry.getMasked() && namedSecrets.contains(name.toString());
                    (reveal ? secrets.open(stored, name, entry) : entry).writeDelimitedTo(out);
                }
            }
        }
    }

    /** Writes the file {@code schemas}. */
    void schemas(Predicate<String> groups) throws IOException {
        try (OutputStream out = create("schemas");
                KeyspaceView.KeyCursor rows = view.scan(records(RecordKind.CONFIG_SCHEMA), 0)) {
            while (rows.next()) {
                EntryName name = EntryName.of(namespace, ScopedKey.key(rows.scopedKey()));
                if (groups.test(name.group())) {
                    ConfigSchema.newBuilder()
                            .setGroup(name.group())
                            .setName(name.name())
                            .setSchema(ConfigSchemaRecord.parseFrom(
                                            rows.keyRecord().value())
                                    .getSchema())
                            .build()
                            .writeDelimitedTo(out);
                }
            }
        }
    }

    /** Names the data of the namespace that only a restore of the whole cluster brings back. */
    void reportOmissions(Consumer<String> warnings) {
        new TreeMap<>(Map.of(
                        RecordKind.INSTANCE, "service instances",
                        RecordKind.SERVICE, "service policies",
                        RecordKind.CONFIG_GRAY, "canary releases",
                        RecordKind.CONFIG_POLICY, "retention policies",
                        RecordKind.APPROVAL_RULE, "approval rules",
                        RecordKind.ZNODE, "znodes"))
                .forEach((kind, name) -> {
                    long count = view.count(records(kind), 0);
                    if (count > 0) {
                        warnings.accept("a partial restore leaves out " + name + "; the backup has " + count);
                    }
                });
    }

    private KeyRange records(RecordKind kind) {
        return KeyRange.prefix(Scope.records(namespace).key(RecordKey.of(kind)));
    }

    private OutputStream create(String name) throws IOException {
        return new BufferedOutputStream(Files.newOutputStream(directory.resolve(name)));
    }
}
