package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records a {@link Release} of the current checkout. It is not a test, and runs only when selected by name. In a built
 * checkout of the commit, run {@code mvn -pl tests/e2e -am test -Dtest=ReleaseRecorder
 * -Dsurefire.failIfNoSpecifiedTests=false -Drelease=COMMIT}. If that commit lacks this class, copy this package and its
 * resources into it.
 */
class ReleaseRecorder {
    @TempDir
    Path directory;

    @Test
    void recordsTheDataAndOutputOfThisBuild() throws Exception {
        Release release = new Release(Release.shared(System.getProperty("release")));
        Files.createDirectories(release.continuousBackup());
        Map<String, String> settings = ZooKeeperRecords.settings(ProductionRecords.SETTINGS);
        settings.putAll(Map.of("snapshot.log-bytes", "1MiB", "history.keep-time", "1d"));
        settings.put(
                "backup.target", release.continuousBackup().toAbsolutePath().toString());
        settings.put(
                "backup.key-file", Release.shared("master.key").toAbsolutePath().toString());
        settings.put("backup.interval", "15s");
        settings.put("cluster.region", RegionRecords.REGION);
        try (Cluster cluster = Cluster.start(1, settings)) {
            Node node = cluster.leader();
            StoreCommand store = Release.command(directory, node);
            record(release, store, "writes.txt");
            leaveALockBehind(store);
            new AdapterRecords(release, node).record();
            OwnedLeases.record(release, Release.inProcess(directory, node), node);
            ProductionRecords.record(release, Release.inProcess(directory, node));
            CleanupRecords.record(release, Release.inProcess(directory, node));
            PlanRecords.record(release, Release.inProcess(directory, node), directory);
            RegionRecords.record(release, Release.inProcess(directory, node), directory);
            new ZooKeeperRecords(release, node).record();
            try (ImportRecords imports = new ImportRecords(release, node)) {
                imports.record(Release.inProcess(directory, node));
            }
            try (InterruptedMigrations migrations = new InterruptedMigrations(release, directory, node)) {
                migrations.record();
            }
            record(release, store, "reads.txt");
            record(release, store, "status.txt");
            run(store, "snapshot", "save", release.backup().toAbsolutePath().toString());
            run(store, "config", "export", release.export().toAbsolutePath().toString());
            recordContexts(release, store, node);
            ClientCaches.fill(node.clientEndpoint(), release.caches());
            awaitBackup(store, node, cluster.revision());
            node.kill();
            zip(node.data(), release.data());
        }
    }

    private static void record(Release release, StoreCommand store, String commands) throws IOException {
        List<String> lines =
                Release.type(store, commands).stream().map(CommandOutput::line).toList();
        Files.write(release.outputFile(commands), lines);
    }

    private static void awaitBackup(StoreCommand store, Node node, long revision) {
        String[] list = {
            "backup", "list", "-o", "json", "--config", node.settingsFile().toString()
        };
        String end = "\"to_revision\":" + revision + ",";
        Await.until(
                Await.TIMEOUT,
                "a backup with " + end,
                () -> store.run(list).output().contains(end));
    }

    private void recordContexts(Release release, StoreCommand store, Node node) throws IOException {
        String token = release.recordedOutputs("writes.txt").stream()
                .filter(response -> response.command().startsWith("token create ci "))
                .map(response ->
                        response.output().getAsJsonObject().get("token").getAsString())
                .findFirst()
                .orElseThrow();
        run(store, "context", "add", "ci", "--endpoints", node.clientEndpoint(), "--token", token);
        Files.writeString(release.contexts(), Files.readString(directory.resolve(Release.CONTEXTS)));
    }

    /**
     * Leaves a held lock in the data. Lease time does not advance while no node runs, so the lock is still held when a
     * later build opens the directory.
     */
    private static void leaveALockBehind(StoreCommand store) {
        File output = store.newOutput();
        Process holder = store.start(output, "lock", "jobs", "--ttl", "1d", "--owner", "nightly");
        Await.until(Await.TIMEOUT, "a lock held by " + holder, () -> output.length() > 0);
        holder.destroyForcibly();
    }

    private static void run(StoreCommand store, String... arguments) {
        StoreCommand.Result result = store.run(arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static void zip(Path source, Path target) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(target));
                Stream<Path> files = Files.walk(source)) {
            // The native library of RocksDB is unpacked again at each start.
            // Its text log and the backup's position name local paths.
            List<Path> kept = files.filter(file -> !file.startsWith(source.resolve("native")) && !file.equals(source))
                    .filter(file -> !file.endsWith("LOG") && !file.endsWith("BACKUP"))
                    .sorted()
                    .toList();
            for (Path file : kept) {
                boolean inner = Files.isDirectory(file);
                zip.putNextEntry(new ZipEntry(source.relativize(file) + (inner ? "/" : "")));
                if (!inner) {
                    Files.copy(file, zip);
                }
                zip.closeEntry();
            }
        }
    }
}
