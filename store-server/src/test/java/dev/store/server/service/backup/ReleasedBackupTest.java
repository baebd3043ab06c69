package dev.store.server.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.settings.SettingsLoader;
import dev.store.server.settings.SettingsSources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores the encrypted backup of each format. A new node of that commit saved it during three puts of the key {@code greeting}. */
class ReleasedBackupTest {

    @ParameterizedTest
    @ValueSource(strings = "4974d39d")
    void aBackupOfAnEarlierCommitIsRestored(String commit, @TempDir Path scratch) throws IOException {
        String fixture = "src/test/resources/released/backups/" + commit;
        Map<String, String> flags = Map.of("backup.target", fixture + "/objects", "backup.key-file", fixture + "/key");
        List<String> warnings = new ArrayList<>();
        Backups backups = Backups.open(
                SettingsLoader.load(new SettingsSources(null, Map.of(), flags))
                        .settings()
                        .backup(),
                false,
                warnings::add);
        // A restore to the end of an upload also compares the state hash.
        Moment end =
                Moment.parse(Instant.ofEpochMilli(backups.list().get(0).toMs()).toString());

        try (Keyspace state = backups.find("store", end).run(scratch).state();
                KeyspaceView view = state.view()) {
            ByteString key = ScopedKey.of("", ByteString.copyFromUtf8("greeting"));
            assertThat(List.of(1, 2, 3))
                    .map(revision ->
                            view.get(key, revision).orElseThrow().value().toStringUtf8())
                    .containsExactly("one", "two", "three");
        }
        assertThat(warnings).isEmpty();
    }
}
