package dev.store.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.api.v1.Put;
import dev.store.raft.BackupSource;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.consensus.snapshot.StateRestore;
import dev.store.raft.keyspace.FeatureLevel;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.Keyspace;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.storage.DamageException;
import dev.store.raft.v1.BackupManifest;
import dev.store.raft.v1.BackupPosition;
import dev.store.raft.v1.Command;
import dev.store.raft.v1.ExpireLeases;
import dev.store.raft.v1.GrantLease;
import dev.store.raft.v1.LeaseDeadline;
import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores from a backup with a snapshot of revision 1, changes up to revisions 4 and 6, and no cluster. */
class ReplayTest {

    @TempDir
    Path directory;

    private final List<String> warnings = new ArrayList<>();
    private RecordedLog log;
    private Path target;
    private Archive archive;
    private ChangesUpload changes;

    @BeforeEach
    void save() throws IOException {
        log = new RecordedLog(directory);
        target = Files.createDirectory(directory.resolve("target"));
        archive = new Archive(new DirectoryTarget(target), new Envelope(Optional.empty()), "shop/" + log.founding());
        changes = new ChangesUpload(archive, log, "3@40000", 1);
        log.append(10_000, false, put("a", 0));
        log.saveSnapshot(archive, 11_000, FeatureLevel.NEWEST);
        log.append(20_000, false, put("b", 1), put("c", 2), put("d", 0));
        changes.upload(log.applied(), 21_000);
        ExpireLeases.Builder both = ExpireLeases.newBuilder();
        log.state
                .leases()
                .forEach(lease -> both.addLeases(
                        LeaseDeadline.newBuilder().setLeaseId(lease.id()).setEpoch(lease.epoch())));
        log.append(30_000, false, Command.newBuilder().setExpireLeases(both));
        changes.upload(log.applied(), 35_000);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private static Command.Builder put(String key, long lease) {
        Command.Builder command = Command.newBuilder()
                .setPut(Put.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLeaseId(lease));
        return lease == 0
                ? command
                : command.addGrants(GrantLease.newBuilder().setLeaseId(lease).setTtlMs(5_000));
    }

    private Backups backups() {
        return Backups.open(
                TestProduct.settings(Map.of("backup.target", target.toString())).get(BackupSettings.class),
                false,
                warnings::add);
    }

    private String keysAt(String moment) throws IOException {
        StringBuilder keys = new StringBuilder();
        try (Keyspace state = backups()
                        .find("shop", Moment.parse(moment))
                        .run(Files.createTempDirectory(directory, ""))
                        .state();
                KeyspaceView view = state.view();
                KeyspaceView.KeyCursor cursor =
                        view.scan(KeyRange.prefix(Scope.user("").prefix()), 0)) {
            while (cursor.next()) {
                keys.append(ScopedKey.key(cursor.scopedKey()).toStringUtf8());
            }
        }
        return keys.toString();
    }

    @Test
    void aRestoreStopsWithinAnEntryAndWithinACommand() throws IOException {
        assertThat(List.of(keysAt("1"), keysAt("2"), keysAt("5"), keysAt("latest")))
                .containsExactly("a", "ab", "acd", "ad");
    }

    @Test
    void aTimeIncludesExactlyTheEntriesUpToIt() throws IOException {
        assertThat(keysAt("1970-01-01T00:00:29.999Z")).isEqualTo("abcd");
        assertThat(keysAt("1970-01-01T00:00:30Z")).isEqualTo("ad");
        for (String outside : List.of("0", "7", "1970-01-01T00:00:10Z", "1970-01-01T00:00:36Z")) {
            assertThatThrownBy(() -> keysAt(outside)).hasMessageContainingAll("does not cover", "revisions 1 to 6");
        }
        log.append(9_000_000, false, put("e", 0));
        changes.upload(log.applied(), 50_000);
        assertThat(keysAt("1970-01-01T00:00:50Z"))
                .as("stamped by a clock that had jumped ahead")
                .isEqualTo("ade");
        assertThat(warnings).singleElement().asString().contains("clock was wrong");
        assertThatThrownBy(() -> keysAt("1970-01-01T00:00:45Z")).hasMessageContaining("any of the revisions 6 to 7");
    }

    @Test
    void aSkippedEntryIsSkippedAndAnyOtherDivergenceIsRefused() throws IOException {
        for (long timeMs : List.of(40_000L, 50_000L)) {
            log.append(timeMs, true, put("x", 0));
            changes.upload(log.applied(), timeMs);
        }
        assertThat(keysAt("1970-01-01T00:00:45Z")).isEqualTo("ad");
        assertThatThrownBy(() -> keysAt("1970-01-01T00:00:50Z")).hasMessageContaining("another state");
    }

    private Continuity.Verdict continuity(RecordedLog of) throws IOException {
        return new Continuity(of).check(archive, archive.catalog(), BackupPosition.getDefaultInstance());
    }

    @Test
    void aLogThatWasRolledBackNeverContinuesTheBackup(@TempDir Path other) throws IOException {
        assertThat(continuity(log)).isEqualTo(Continuity.Verdict.CONTINUES);
        try (RecordedLog fork = new RecordedLog(other)) {
            for (int i = 0; i < 8; i++) {
                fork.append(60_000 + i, false, put("f" + i, 0));
                assertThat(continuity(fork)).isEqualTo(Continuity.Verdict.FORKED);
            }
            new ChangesUpload(archive, fork, "", 3).upload(fork.applied(), 70_000);
            fork.purge();
            assertThat(continuity(fork)).isEqualTo(Continuity.Verdict.UNKNOWN);
        }
        assertThatThrownBy(() -> keysAt("latest")).hasMessageContaining("another state");
    }

    @Test
    void theMarkerOfACopyDoesNotStopTheOriginal() throws IOException {
        archive.write("forked", new byte[0]);

        assertThat(continuity(log)).isEqualTo(Continuity.Verdict.CONTINUES);
    }

    @Test
    void anEmptiedLastObjectIsNotTakenForTheEnd() throws IOException {
        Files.write(target.resolve(archive.path("changes-2-2-35000-6")), new byte[0]);

        assertThatThrownBy(() -> keysAt("latest")).hasMessageContaining("entries 2 to 2 are missing");
    }

    @Test
    void aWriteDuringAnUploadIsNotBlamedOnTheClock() throws IOException {
        log.append(50_020, false, put("e", 0));
        changes.upload(log.applied(), 50_000);
        assertThat(keysAt("1970-01-01T00:00:50Z")).isEqualTo("ade");
        assertThat(warnings).isEmpty();
    }

    @Test
    void anUnreadableObjectFailsTheListingAndAVanishedOneDoesNot() throws IOException {
        Files.createSymbolicLink(target.resolve(archive.path("part-9-1-0")), Path.of("deleted"));
        assertThat(backups().list()).hasSize(1);

        Path loop = target.resolve(archive.path("part-9-1-1"));
        Files.createSymbolicLink(loop, loop);
        assertThatThrownBy(archive::catalog).isInstanceOf(IOException.class);
    }

    @Test
    void onlyFoundersWithTheSameStateGetTheSameIndex() throws IOException {
        List<String> snapshots = new ArrayList<>();
        for (String revision : List.of("2", "2", "3")) {
            Path data = Files.createTempDirectory(directory, "");
            try (StateRestore restore = new StateRestore(data)) {
                Keyspace state = backups()
                        .find("shop", Moment.parse(revision))
                        .run(restore.scratch())
                        .state();
                restore.install(state, "n1", new UUID(1, 1), Clock.systemUTC());
            }
            snapshots.add(SnapshotStore.list(data).get(0).getFileName().toString());
        }
        assertThat(snapshots.get(0)).isEqualTo(snapshots.get(1)).isNotEqualTo(snapshots.get(2));
    }

    @Test
    void damageCostsOnlyTheMomentsThatNeedTheObject() throws IOException {
        log.saveSnapshot(archive, 36_000, FeatureLevel.NEWEST);
        Files.write(target.resolve(archive.path("part-2-36000-0")), new byte[100]);
        assertThat(keysAt("latest")).isEqualTo("ad");
        assertThat(warnings).singleElement().asString().contains("damaged", "older snapshot");

        Files.write(target.resolve(archive.path("changes-2-2-35000-6")), new byte[100]);
        assertThatThrownBy(() -> keysAt("5")).hasMessageContainingAll("damaged", "Revision 4 can still be restored");
        assertThat(keysAt("4")).isEqualTo("abcd");
    }

    @Test
    void aRestoreNeverGuessesTheClusterTheHistoryOrTheEnd() throws IOException {
        assertThatThrownBy(() -> backups().find("sho", Moment.parse("1")))
                .hasMessageContainingAll("another cluster", "shop");
        log.saveSnapshot(
                new Archive(archive.target(), archive.envelope(), "shop/new-" + "1".repeat(32)),
                1,
                FeatureLevel.NEWEST + 1);
        assertThatThrownBy(() -> keysAt("latest")).hasMessageContaining("several histories");
        assertThatThrownBy(() ->
                        backups().find("shop/new-1", Moment.parse("latest")).run(directory))
                .hasMessageContaining("newer version");
        archive.delete("changes-1-1-21000-4");
        assertThatThrownBy(() -> backups().find("shop/new-0", Moment.parse("latest")))
                .hasMessageContaining("entries 1 to 1 are missing");
    }

    @Test
    void aDamagedStateNeverBecomesASnapshot() throws IOException {
        try (BackupSource.Checkpoint copy = log.checkpoint()) {
            Path table = copy.tables().get(0);
            byte[] content = Files.readAllBytes(table);
            content[10] ^= 1;
            Files.delete(table);
            Files.write(table, content);
            assertThatThrownBy(
                            () -> SnapshotTransfer.upload(archive, copy, 50_000, BackupManifest.newBuilder(), () -> {}))
                    .isInstanceOf(DamageException.class);
        }
        assertThat(archive.catalog().snapshots()).hasSize(1);
    }
}
