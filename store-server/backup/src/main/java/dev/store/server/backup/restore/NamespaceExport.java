package dev.store.server.backup.restore;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigKey;
import dev.store.api.v1.ConfigSchema;
import dev.store.api.v1.ReviewRule;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.znode.Znode;
import dev.store.raft.keyspace.znode.ZnodeKeys;
import dev.store.raft.keyspace.znode.ZnodePaths;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.ConfigSchemaRecord;
import dev.store.server.configuration.content.secret.OfflineSecrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.configuration.release.StoredRules;
import dev.store.server.keys.imports.ImportableZnodes;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Writes a part of a restored state to files of length-delimited {@code store.v1} messages, which the command line applies. */
record NamespaceExport(KeyspaceView view, String namespace, Path directory) {

    /** Writes each kind of data for which the request has a property. A list has one name per line, and is empty for all names. */
    void write(Properties request, Optional<Path> keyFile, Consumer<String> warnings) throws IOException {
        if (request.containsKey("prefix")) {
            keys(ByteString.copyFromUtf8(request.getProperty("prefix", "")));
        }
        if (request.containsKey("groups")) {
            entries(selected(request, "groups"), selected(request, "secrets"), keyFile);
            schemas(selected(request, "groups"));
        }
        if (request.containsKey("services")) {
            ServiceExport services = new ServiceExport(this, selected(request, "services"));
            services.instances();
            services.policies();
        }
        if (request.containsKey("znode")) {
            znodes(request.getProperty("znode", ""));
        }
        if (request.containsKey("rules")) {
            rules(warnings);
        }
    }

    private static Predicate<String> selected(Properties request, String list) {
        Set<String> names = request.getProperty(list, "").lines().collect(Collectors.toSet());
        return name -> names.isEmpty() ? request.containsKey(list) : names.contains(name);
    }

    /** Writes the file {@code keys}, in key order. */
    private void keys(ByteString prefix) throws IOException {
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
    private void entries(Predicate<String> groups, Predicate<String> namedSecrets, Optional<Path> keyFile)
            throws IOException {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        OfflineSecrets secrets = new OfflineSecrets(view, keyFile);
        try (OutputStream out = create("entries");
                KeyspaceView.KeyCursor rows = scan(RecordKind.CONFIG)) {
            while (rows.next()) {
                EntryName name = EntryName.of(namespace, ScopedKey.key(rows.scopedKey()));
                ConfigRecord head = ConfigRecord.parseFrom(rows.keyRecord().value());
                if (groups.test(name.group()) && !head.getDeleted() && head.getNewestVersion() != 0) {
                    ConfigEntry entry = stored.version(name, head.getNewestVersion());
                    boolean reveal = entry.getMasked() && namedSecrets.test(name.toString());
                    (reveal ? secrets.open(stored, name, entry) : entry).writeDelimitedTo(out);
                }
            }
        }
    }

    /** Writes the file {@code schemas}. */
    private void schemas(Predicate<String> groups) throws IOException {
        try (OutputStream out = create("schemas");
                KeyspaceView.KeyCursor rows = scan(RecordKind.CONFIG_SCHEMA)) {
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

    /** Writes the file {@code znodes}, without ephemeral nodes. */
    private void znodes(String root) throws IOException {
        try (OutputStream out = create("znodes");
                KeyspaceView.KeyCursor rows = scan(RecordKind.ZNODE)) {
            while (rows.next()) {
                String path = ZnodeKeys.path(ScopedKey.key(rows.scopedKey()));
                if (rows.keyRecord().leaseId() == 0
                        && ZnodePaths.isWithin(path, root)
                        && !ZnodePaths.isWithin(path, ZnodePaths.SYSTEM)) {
                    Znode node = Znode.of(rows.keyRecord(), null)
                            .withChildren(row(ZnodeKeys.children(path)).orElse(null));
                    ImportableZnodes.of(path, node).writeDelimitedTo(out);
                }
            }
        }
    }

    /** Lists the data that only a restore of the whole cluster brings back, so that the command can report its loss. */
    private void rules(Consumer<String> warnings) throws IOException {
        try (OutputStream out = create("rules")) {
            for (ReviewRule rule : new StoredRules(view, namespace).all()) {
                rule.writeDelimitedTo(out);
            }
        }
        names("canaries", RecordKind.CONFIG_GRAY);
        names("retentions", RecordKind.CONFIG_POLICY);
        long policies = view.count(records(RecordKind.CONFIG_POLICY), 0);
        if (policies > 0) {
            warnings.accept("a partial restore leaves out retention policies; the backup has " + policies);
        }
    }

    /** Writes the names of the existing entries and groups that have a record of a kind. */
    private void names(String file, RecordKind kind) throws IOException {
        try (OutputStream out = create(file);
                KeyspaceView.KeyCursor rows = scan(kind)) {
            while (rows.next()) {
                EntryName name = EntryName.of(namespace, ScopedKey.key(rows.scopedKey()));
                ByteString heads = name.name().isEmpty()
                        ? RecordKey.of(RecordKind.CONFIG, name.group())
                        : name.key(RecordKind.CONFIG);
                if (view.count(KeyRange.prefix(Scope.records(namespace).key(heads)), 0) > 0) {
                    ConfigKey.newBuilder()
                            .setGroup(name.group())
                            .setName(name.name())
                            .build()
                            .writeDelimitedTo(out);
                }
            }
        }
    }

    KeyspaceView.KeyCursor scan(RecordKind kind) {
        return view.scan(records(kind), 0);
    }

    Optional<KeyRecord> row(ByteString key) {
        return view.get(Scope.records(namespace).key(key), 0);
    }

    private KeyRange records(RecordKind kind) {
        return KeyRange.prefix(Scope.records(namespace).key(RecordKey.of(kind)));
    }

    OutputStream create(String name) throws IOException {
        return new BufferedOutputStream(Files.newOutputStream(directory.resolve(name)));
    }
}
