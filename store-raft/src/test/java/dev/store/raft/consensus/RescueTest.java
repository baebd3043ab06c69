package dev.store.raft.consensus;

import static dev.store.raft.consensus.TestDependencies.ROCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.internal.Sha256;
import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.ratis.log.CommitIndexMarkerFile;
import dev.store.raft.consensus.ratis.log.LogFiles;
import dev.store.raft.consensus.ratis.log.LogReplay;
import dev.store.raft.consensus.snapshot.BackupFile;
import dev.store.raft.consensus.snapshot.Rescue;
import dev.store.raft.consensus.snapshot.SnapshotRestore;
import dev.store.raft.consensus.snapshot.SnapshotStore;
import dev.store.raft.storage.DamageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.CRC32C;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests verification and offline backups, on copies of a crashed member's directory whose last writes are only in its log. */
@Timeout(180)
class RescueTest {
    private static final long SEED = Long.getLong("store.seed", 44);

    @TempDir
    static Path shared;

    private static long revision;

    @TempDir
    Path directory;

    @BeforeAll
    static void crash() throws IOException {
        try (Cluster cluster = Harm.start(shared, 1, 1_000)) {
            Harm.fill(cluster, "a");
            Cluster.get(cluster.replica("n1").writeSnapshot(shared.resolve("backup")));
            copy(shared.resolve("n1/db"), shared.resolve("flushed"));
            Harm.fill(cluster, "b");
            revision = cluster.replica("n1").info().revision();
            assertThatThrownBy(() -> new Rescue(shared.resolve("n1"), shared, ROCKS).save(shared.resolve("no"), false))
                    .isInstanceOf(Rescue.InUseException.class);
        }
        Directories.delete(shared.resolve("n1/db"));
        Files.move(shared.resolve("flushed"), shared.resolve("n1/db"));
    }

    @Test
    void theWholeLogIsSavedWithoutAnyMarkerAndTheDirectoryIsUnchanged() throws IOException {
        Path data = data();
        for (Path marker : Harm.find(data, "APPLIED|COMMITTED|IDENTITY")) {
            Files.write(marker, new byte[0]);
        }
        Files.writeString(data.resolve("DIVERGED"), "test");
        Map<Path, String> before = contents(data);
        assertThat(rescue(data, false)).isEqualTo(revision);
        assertThat(contents(data)).isEqualTo(before);
    }

    @Test
    void damagedStatesAreRebuiltFromTheLog() throws IOException {
        Path data = data();
        for (Path table : Harm.find(data, ".*sst")) {
            Harm.FLIP.to(table);
        }
        assertThat(rescue(data, false)).isEqualTo(revision);
    }

    @ParameterizedTest
    @EnumSource
    void aDamagedLogIsSavedOnlyOnRequest(Harm harm) throws IOException {
        Path data = data();
        harm.to(Harm.find(data, "log_0-.*").get(0));
        assertThat(rescue(data, false)).as("the state covers this segment").isEqualTo(revision);
        for (Path segment : Harm.find(data, "log_\\d+-2\\d")) {
            harm.to(segment);
        }
        assertThatThrownBy(() -> rescue(data, false)).isInstanceOf(DamageException.class);
        assertThat(rescue(data, true)).isBetween(12L, revision - 1);
    }

    @ParameterizedTest
    @EnumSource
    void damageToAnyFileOfASnapshotIsFound(Harm harm) throws IOException {
        Path snapshot = SnapshotStore.list(data()).get(0);
        for (Path file : Harm.find(snapshot, ".*sst|CURRENT|MANIFEST.*")) {
            ROCKS.verify(snapshot, SnapshotStore.index(snapshot));
            byte[] intact = Files.readAllBytes(file);
            harm.to(file);
            assertThatThrownBy(() -> ROCKS.verify(snapshot, SnapshotStore.index(snapshot)), "%s", file)
                    .isInstanceOf(DamageException.class);
            Files.write(file, intact);
        }
    }

    @Test
    void aDamagedSnapshotFromALeaderIsRefused() throws IOException {
        Path snapshot = SnapshotStore.list(shared.resolve("n1")).get(0);
        SnapshotStore store = new SnapshotStore(directory, ROCKS, damage -> {});
        Path received = directory.resolve("snapshots-tmp/snapshot-1").resolve(snapshot.getFileName());
        copy(snapshot, received);
        store.checks().beforeInstalling();
        Harm.FLIP.to(Harm.find(received, ".*sst").get(0));
        assertThatThrownBy(store.checks()::beforeInstalling).isInstanceOf(DamageException.class);
        assertThat(store.checks().refusal()).contains("checksum mismatch");
        assertThat(received).doesNotExist();
    }

    /** Older versions computed the digests of files that were already damaged. */
    @Test
    void aBackupWithCorrectDigestsOfADamagedTableIsRefused() throws IOException {
        Path snapshot = SnapshotStore.list(data()).get(0);
        Harm.FLIP.to(Harm.find(snapshot, ".*sst").get(1));
        Path file = directory.resolve("old");
        StringBuilder manifest = new StringBuilder("format=1\nindex=" + SnapshotStore.index(snapshot) + "\n");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (Path part : Directories.files(snapshot)) {
                byte[] bytes = Files.readAllBytes(part);
                manifest.append("file=" + sha256(bytes) + " " + bytes.length + " " + part.getFileName() + "\n");
                zip.putNextEntry(new ZipEntry("state/" + part.getFileName()));
                zip.write(bytes);
            }
            zip.putNextEntry(new ZipEntry("MANIFEST"));
            zip.write((manifest + "sha256=" + sha256(manifest.toString().getBytes(StandardCharsets.UTF_8)))
                    .getBytes(StandardCharsets.UTF_8));
        }
        assertThatThrownBy(() -> BackupFile.verify(file, scratch(), ROCKS)).hasMessageContaining("checksum mismatch");
        Path target = scratch();
        assertThatThrownBy(() -> SnapshotRestore.restore(file, "n1", UUID.randomUUID(), target, Clock.systemUTC()))
                .isInstanceOf(ReplicaException.class)
                .hasMessageContaining("already damaged");
        assertThat(target).isEmptyDirectory();
    }

    @Test
    void aFuzzedBackupIsRefusedOrIntact() throws IOException {
        Random random = new Random(SEED);
        long saved =
                BackupFile.verify(shared.resolve("backup"), scratch(), ROCKS).revision();
        for (int i = 0; i < 40; i++) {
            byte[] bytes = Files.readAllBytes(shared.resolve("backup"));
            // The manifest is at the start, and the zip's directory at the end.
            bytes[Math.floorMod(random.nextInt(1_400) - 500, bytes.length)] ^= (byte) (1 << random.nextInt(8));
            Path file = Files.write(directory.resolve("fuzzed" + i), bytes);
            try {
                assertThat(BackupFile.verify(file, scratch(), ROCKS).revision())
                        .as("seed %d", SEED)
                        .isEqualTo(saved);
            } catch (DamageException e) {
                assertThat(e.getMessage()).isNotEmpty();
            }
        }
    }

    @Test
    void aFuzzedLogYieldsAPrefixAndItsDamage() throws IOException {
        Random random = new Random(SEED);
        List<Path> segments = Harm.find(data(), "log_\\d+-\\d+");
        Path log = Objects.requireNonNull(segments.get(0).getParent());
        List<LogEntryProto> all = new ArrayList<>();
        assertThat(LogFiles.read(log, 0, all::add).damage()).isNull();
        for (int i = 0; i < 200; i++) {
            Path segment = segments.get(random.nextInt(segments.size()));
            byte[] intact = Files.readAllBytes(segment);
            byte[] bytes = intact.clone();
            int at = random.nextInt(i % 2 == 0 ? 24 : bytes.length);
            bytes[at] ^= (byte) (1 << random.nextInt(8));
            Files.write(segment, i % 3 == 0 ? Arrays.copyOf(bytes, at) : bytes);
            List<LogEntryProto> read = new ArrayList<>();
            assertThat(LogFiles.read(log, 0, read::add).damage())
                    .as("seed %d", SEED)
                    .contains(segment.toString());
            assertThat(read).isEqualTo(all.subList(0, read.size()));
            Files.write(segment, intact);
        }
    }

    @Test
    void theReplayUsesTheCommitIndexUnlessALaterLeaderMayHaveReplacedEntries() throws IOException {
        Path data = data();
        Path log = Objects.requireNonNull(Harm.find(data, "APPLIED").get(0).getParent());
        Files.write(log.resolve("APPLIED"), new byte[0]);
        Files.deleteIfExists(data.resolve("COMMITTED"));
        new CommitIndexMarkerFile(data, () -> 20).update();
        assertThat(LogReplay.run(data, log, 5, entry -> {})).isEqualTo(15);
        Files.writeString(log.resolve("raft-meta"), "term=99\nvotedFor=\n");
        assertThat(LogReplay.run(data, log, 5, entry -> {})).isZero();
    }

    @Test
    void anEntryThatCannotBeAppliedIsNamed() throws IOException {
        Path data = data();
        Path open = Harm.find(data, "log_inprogress.*").get(0);
        long next = LogFiles.read(Objects.requireNonNull(open.getParent()), 0, entry -> {})
                .next();
        Files.move(
                open, open.resolveSibling(open.getFileName().toString().replace("inprogress_", "") + "-" + (next - 1)));
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(1).setIndex(next);
        entry.getStateMachineLogEntryBuilder().setLogData(ByteString.copyFromUtf8("not a batch"));
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        entry.build().writeDelimitedTo(record);
        CRC32C checksum = new CRC32C();
        checksum.update(record.toByteArray());
        Files.write(
                open.resolveSibling("log_inprogress_" + next),
                ByteBuffer.allocate(100)
                        .put("RaftLog1".getBytes(StandardCharsets.US_ASCII))
                        .put(record.toByteArray())
                        .putInt((int) checksum.getValue())
                        .array());

        assertThatThrownBy(() -> rescue(data, false)).hasMessageContaining("applying log entry " + next);
        assertThat(rescue(data, true)).isEqualTo(revision);
    }

    private long rescue(Path data, boolean partial) throws IOException {
        Path file = scratch().resolve("rescued");
        new Rescue(data, scratch(), ROCKS).save(file, partial);
        return BackupFile.verify(file, scratch(), ROCKS).revision();
    }

    private Path scratch() throws IOException {
        return Files.createTempDirectory(directory, "scratch");
    }

    private Path data() throws IOException {
        Path data = scratch();
        copy(shared.resolve("n1"), data);
        return data;
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Path file : Directories.files(from)) {
            Path target = to.resolve(from.relativize(file));
            Files.createDirectories(Objects.requireNonNull(target.getParent()));
            Files.copy(file, target);
        }
    }

    private static Map<Path, String> contents(Path data) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        for (Path file : Directories.files(data)) {
            contents.put(file, sha256(Files.readAllBytes(file)) + Files.getAttribute(file, "unix:ctime"));
        }
        return contents;
    }

    private static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(Sha256.newDigest().digest(bytes));
    }
}
