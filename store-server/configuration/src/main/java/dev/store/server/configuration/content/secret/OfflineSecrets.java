package dev.store.server.configuration.content.secret;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigEntry;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.v1.ConfigRecord;
import dev.store.raft.v1.KeyringRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.ConfigHeads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Decrypts secret entries in a state that no member serves. It checks no permission: the caller holds the data and the master key. */
public final class OfflineSecrets {

    private final KeyspaceView view;
    private final MasterKeys masters;
    private final Optional<KeyRecord> keyringRow;
    private final Keyring keyring;

    /**
     * The result of decrypting all secret entries.
     *
     * @param problem names the key that the others need; empty if there are no others
     */
    public record Check(long decrypted, Optional<String> problem) {}

    public OfflineSecrets(KeyspaceView view, Optional<Path> keyFile) {
        this.view = view;
        this.masters = new MasterKeys(keyFile);
        this.keyringRow = view.get(Scope.records("").key(RecordKey.of(RecordKind.KEYRING)), 0);
        this.keyring = Keyring.unwrap(keyringRow.map(KeyringView::parse).orElse(KeyringView.NONE), masters.keys());
    }

    /** Decrypts the current version and the canary version of every secret entry. */
    public Check check() throws IOException {
        ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
        List<String> locked = new ArrayList<>();
        long secrets = 0;
        for (String namespace : keyringRow.isEmpty() ? List.<String>of() : view.namespaces()) {
            try (KeyspaceView.KeyCursor heads =
                    view.scan(KeyRange.prefix(Scope.records(namespace).key(RecordKey.of(RecordKind.CONFIG))), 0)) {
                while (heads.next()) {
                    EntryName name = EntryName.of(namespace, ScopedKey.key(heads.scopedKey()));
                    ConfigRecord head = ConfigHeads.parse(heads.keyRecord().value());
                    List<ByteString> sealed = LongStream.of(head.getNewestVersion(), head.getGrayVersion())
                            .filter(number -> number != 0 && ConfigHeads.isLive(head))
                            .mapToObj(number -> stored.sealedContent(name, number))
                            .filter(content -> !content.isEmpty())
                            .toList();
                    secrets += sealed.isEmpty() ? 0 : 1;
                    if (sealed.stream()
                            .anyMatch(content -> keyring.decrypt(content, Secrets.context(name))
                                    .isEmpty())) {
                        locked.add(name + " in namespace " + namespace);
                    }
                }
            }
        }
        return new Check(
                secrets - locked.size(),
                locked.isEmpty()
                        ? Optional.empty()
                        : Optional.of(locked.size() + " of " + secrets + " secret entries cannot be decrypted, such as "
                                + locked.get(0) + ". They need " + missingKey() + ", but " + masters.whyNoKey()));
    }

    /** The revision of the last rotation of the keys; 0 if there was none. Earlier states may need another master key. */
    public long rotationRevision() {
        return keyring.keys().size() > 1 ? keyring.stored().modRevision() : 0;
    }

    private String missingKey() throws IOException {
        KeyRecord row = keyringRow.orElseThrow();
        String fingerprint = KeyringRecord.parseFrom(row.value()).getMasterFingerprint();
        if (!keyring.isLocked()) {
            return "a master key from before revision " + row.modRevision();
        }
        return "the master key "
                + (fingerprint.isEmpty() ? "that was in use from revision " + row.modRevision() : fingerprint);
    }

    /** Returns a masked version with its content. */
    public ConfigEntry open(ConfigKeyspaceReader stored, EntryName name, ConfigEntry version) {
        return Secrets.withContent(
                version,
                keyring.decrypt(stored.sealedContent(name, version.getVersion()), Secrets.context(name))
                        .orElseThrow(() ->
                                new IllegalArgumentException("cannot decrypt " + name + ": " + masters.whyNoKey())));
    }
}
