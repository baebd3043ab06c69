package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.client.StoreClient;
import dev.store.api.v1.BackupNowRequest;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.SnapshotRequest;
import dev.store.server.ServerMain;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.testing.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code store snapshot restore}. */
@Timeout(120)
class RestoreCommandTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    @Test
    void aSavedClusterComesBackAsANewOneAndNeverAsTheOldOne() throws IOException {
        Path file = directory.resolve("backup.store");
        try (TestCluster old = TestCluster.start(directory.resolve("old"), 1, Map.of())) {
            old.node(0)
                    .kv()
                    .put(PutRequest.newBuilder()
                            .setPut(Put.newBuilder().setKey(KEY).setValue(KEY))
                            .build());
            save(old, file);
        }
        String data = "--node.data=" + directory.resolve("new/n1");

        assertThat(run("snapshot", "restore", file.toString(), data)).isEqualTo(ExitCode.DATA_REFUSED);
        assertThat(run("snapshot", "restore", file.toString(), data, "--cluster.name=new"))
                .as(printed.toString(StandardCharsets.UTF_8))
                .isEqualTo(ExitCode.OK);

        try (TestCluster restored = TestCluster.start(directory.resolve("new"), 1, Map.of("cluster.name", "new"))) {
            assertThat(restored.node(0)
                            .kv()
                            .get(GetRequest.newBuilder().setKey(KEY).build())
                            .getEntry()
                            .getValue())
                    .isEqualTo(KEY);
        }
    }

    @Test
    void aFileDoesNotUndoARevocationThatTheContinuousBackupHas() throws IOException {
        Path before = directory.resolve("before.store");
        Path after = directory.resolve("after.store");
        String target = Files.createDirectory(directory.resolve("target")).toString();
        try (TestCluster old = TestCluster.start(directory.resolve("old"), 1, Map.of("backup.target", target));
                StoreClient client = old.leader().connect()) {
            client.access().tokens().create("leaked", "writer").join();
            save(old, before);
            client.access().tokens().revoke("leaked").join();
            save(old, after);
            client.kv().put("later", "value").join();
            var _ = old.node(0).maintenance().backupNow(BackupNowRequest.getDefaultInstance());
        }
        Path data = directory.resolve("new");

        assertThat(restore(before, data, "--backup.target=" + target)).isEqualTo(ExitCode.DATA_REFUSED);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("removed token leaked", "--access-at=snapshot");
        assertThat(restore(after, data, "--backup.target=" + target + "/unmounted"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(data).isEmptyDirectory();
        assertThat(restore(after, data, "--backup.target=" + target)).isEqualTo(ExitCode.OK);
        assertThat(restore(before, directory.resolve("forced"), "--backup.target=" + target, "--access-at", "snapshot"))
                .isEqualTo(ExitCode.OK);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("Access mode: off");
    }

    private ExitCode restore(Path file, Path data, String... flags) {
        return run(Stream.concat(
                        Stream.of("snapshot", "restore", file.toString(), "--cluster.name=new", "--node.data=" + data),
                        Stream.of(flags))
                .toArray(String[]::new));
    }

    /** Follows docs/reference/snapshots.md with the settings file of docs/reference/settings.md. */
    @Test
    void aClusterWithoutWritesIsRestoredOntoANewVolumeWithTheDocumentedSettings() throws IOException {
        Path file = directory.resolve("backup.store");
        try (TestCluster old = TestCluster.start(directory.resolve("old"), 1, Map.of())) {
            save(old, file);
        }
        Path volume = Files.createDirectories(directory.resolve("new/n1"));
        Files.createDirectory(volume.resolve("lost+found"));
        Files.createDirectories(volume.resolve(".cache/store"));
        Path config = Files.writeString(directory.resolve("store.yaml"), documentedSettingsWithoutMembers());
        String[] restore = {
            "snapshot",
            "restore",
            file.toString(),
            "--config",
            config.toString(),
            "--node.data=" + volume,
            "--cluster.name=new"
        };

        assertThat(run(restore)).as(printed.toString(StandardCharsets.UTF_8)).isEqualTo(ExitCode.OK);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(volume)))
                .isEqualTo("rwx------");
        assertThat(run("--config", config.toString(), "--cluster.join=true", "--print-config"))
                .isEqualTo(ExitCode.OK);
        assertThat(run(restore)).isEqualTo(ExitCode.DATA_REFUSED);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("not empty, it contains IDENTITY");
        try (TestCluster restored = TestCluster.start(directory.resolve("new"), 1, Map.of("cluster.name", "new"))) {
            assertThat(restored.node(0)
                            .kv()
                            .get(GetRequest.newBuilder().setKey(KEY).build())
                            .hasEntry())
                    .isFalse();
        }
    }

    @Test
    void aFailedRestoreLeavesTheVolumeAsItWas() throws IOException {
        Path file = directory.resolve("other.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            zip.putNextEntry(new ZipEntry("other"));
        }
        Path lostAndFound = Files.createDirectories(directory.resolve("volume/lost+found"));

        assertThat(run("snapshot", "restore", file.toString(), "--node.data=" + directory.resolve("volume")))
                .isEqualTo(ExitCode.DATA_REFUSED);

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("no MANIFEST");
        assertThat(lostAndFound).exists();
    }

    private static String documentedSettingsWithoutMembers() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/settings.md"));
        int start = page.indexOf("node:", page.indexOf("```yaml"));
        return page.substring(start, page.indexOf("  members:", start));
    }

    @Test
    void aMissingFileIsNamed() {
        assertThat(run("snapshot", "restore", directory.resolve("absent").toString()))
                .isEqualTo(ExitCode.FAILED);

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("absent: cannot be read");
    }

    private static void save(TestCluster cluster, Path file) throws IOException {
        var chunks = cluster.node(0).maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        try (OutputStream out = Files.newOutputStream(file)) {
            while (chunks.hasNext()) {
                chunks.next().getData().writeTo(out);
            }
        }
    }

    private ExitCode run(String... arguments) {
        PrintStream print = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return new ServerMain(print, print, Map.of()).run(List.of(arguments));
    }
}
