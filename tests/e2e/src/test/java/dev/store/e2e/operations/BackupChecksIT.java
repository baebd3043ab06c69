package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.files.MasterKeyFile;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that check a continuous backup, and the restores that must not report success, on real nodes. */
@Timeout(900)
@SuppressWarnings("NullAway.Init") // each test calls start
class BackupChecksIT {

    @TempDir
    Path directory;

    @AutoClose
    private Cluster cluster;

    private Path target;

    private void start(int size) throws IOException {
        target = Files.createDirectory(directory.resolve("target"));
        MasterKeyFile.add(directory.resolve("key"));
        cluster = Cluster.start(
                size,
                Map.of(
                        "backup.target",
                        target.toString(),
                        "backup.interval",
                        "1s",
                        "backup.retention",
                        "1h",
                        "secrets.key-file",
                        directory.resolve("key").toString()));
    }

    private String run(int exitCode, String arguments) {
        StoreCommand.Result result = cluster.command(directory).shell("bin/store " + arguments);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private String awaitOutput(String command, String expected) {
        return Await.value(
                Await.TIMEOUT,
                expected,
                () -> Optional.of(cluster.command(directory).run(command).output())
                        .filter(output -> output.contains(expected)));
    }

    private List<Path> objects() throws IOException {
        try (Stream<Path> files = Files.walk(target)) {
            return files.sorted().toList();
        }
    }

    @Test
    void aDrillFindsDamageAndAMissingKeyAndUploadsNothing() throws IOException {
        start(1);
        Node node = cluster.node("n1");
        String config = " --config " + node.settingsFile();
        Files.writeString(directory.resolve("secret"), "hunter2");
        run(0, "backup now");
        run(0, "config publish pay/token --secret -f " + directory.resolve("secret"));
        run(0, "backup now");
        node.terminate(Await.TIMEOUT);
        List<Path> saved = objects();
        assertThat(run(0, "backup verify" + config))
                .contains("verified", "decrypted 1 secret entry")
                .containsPattern("(?s)restored revision (\\d+) .*The backup ends at revision \\1, saved at 2");

        assertThat(run(1, "backup verify --max-age 1ms" + config)).contains("has nothing after");
        MasterKeyFile.add(directory.resolve("other"));
        String otherKey = " --set secrets.key-file=" + directory.resolve("other");
        String needed = MasterKeyFile.fingerprint(MasterKeyFile.parse(MasterKeyFile.read(directory.resolve("key")))
                .get(0));
        assertThat(run(9, "backup verify" + config + otherKey)).contains("pay/token", needed);
        Path changes = saved.stream()
                .filter(file -> file.toString().contains("changes-"))
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        Files.write(changes, new byte[100]);
        assertThat(run(1, "backup verify" + config))
                .contains(changes.getFileName().toString());

        node.wipe();
        assertThat(run(
                        2,
                        "backup restore --at latest --drill" + config + " --set cluster.members=n1="
                                + node.raftEndpoint() + "/" + node.clientEndpoint() + ",n2=127.0.0.1:2/127.0.0.1:1"))
                .contains("names n2");
        assertThat(run(9, "backup restore --at latest --drill" + config + otherKey))
                .contains(needed);
        node.start();
        cluster.awaitReady(Await.TIMEOUT);
        assertThat(run(0, "config get pay/token")).contains("hunter2");
        assertThat(run(6, "backup now")).contains("--drill");
        assertThat(objects()).isEqualTo(saved);
        run(0, "snapshot save " + directory.resolve("file"));
        assertThat(run(
                        9,
                        "snapshot restore " + directory.resolve("file") + " --cluster.name=new --node.data="
                                + directory.resolve("new") + otherKey.replace("--set ", "--")))
                .contains(needed);

        node.kill();
        node.wipe();
        node.set("backup.target", "");
        node.start();
        cluster.awaitReady(Await.TIMEOUT);
        assertThat(run(5, "backup restore --at latest --group pay --yes --set backup.target=" + target))
                .contains("another cluster");
    }

    @Test
    void membersThatAreLeftFromARestoreDoNotUndoTheNextOne() throws IOException {
        start(3);
        run(0, "put mark good");
        assertThat(run(0, "backup now --endpoints " + cluster.followers().get(0).clientEndpoint()))
                .contains("saved and verified revision 1 ");
        assertThat(awaitOutput("doctor", "backups: ok")).contains("with the same keys", "reread");
        cluster.nodes().forEach(Node::kill);
        cluster.nodes().forEach(this::restore);
        cluster.awaitReady(Await.TIMEOUT);
        run(0, "put mark bad");
        run(0, "backup now");
        assertThat(run(0, "backup list -o json --set backup.target=" + target)).contains("\"parent\":\"store/new-");

        // The first one meets a leader with a majority, and the second one a candidate.
        List<Node> restored = cluster.followers();
        restore(restored.get(0));
        Await.value(
                Await.TIMEOUT,
                "the refusal",
                () -> Optional.of(restored.get(0).logTail(50)).filter(log -> log.contains("another history")));
        restore(restored.get(1));

        for (Node node : restored) {
            assertThat(run(0, "get mark --timeout 2m --endpoints " + node.clientEndpoint()))
                    .contains("good");
        }
    }

    private void restore(Node node) {
        node.kill();
        node.wipe();
        run(0, "backup restore --at 1 --access-at 1 --config " + node.settingsFile());
        node.start();
    }
}
