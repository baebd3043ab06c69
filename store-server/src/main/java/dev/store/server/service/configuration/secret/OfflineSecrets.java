package dev.store.server.service.configuration.secret;

import dev.store.api.v1.ConfigEntry;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.RecordKey;
import dev.store.raft.keyspace.RecordKind;
import dev.store.raft.keyspace.Scope;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import java.nio.file.Path;
import java.util.Optional;

/** Decrypts secret entries in a state that no member serves. It checks no permission: the caller holds the data and the master key. */
public final class OfflineSecrets {

    private final MasterKeys masters;
    private final Keyring keyring;

    public OfflineSecrets(KeyspaceView view, Optional<Path> keyFile) {
        this.masters = new MasterKeys(keyFile);
        this.keyring = Keyring.unwrap(
                view.get(Scope.records("").key(RecordKey.of(RecordKind.KEYRING)), 0)
                        .map(KeyringView::parse)
                        .orElse(KeyringView.NONE),
                masters.keys());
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
