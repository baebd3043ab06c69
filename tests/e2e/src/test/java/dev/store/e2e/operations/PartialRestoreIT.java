package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Ports;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data and the clusters that a restore into a running cluster must leave alone. */
@Timeout(600)
class PartialRestoreIT {

    @TempDir
    Path directory;

    @AutoClose
    private Cluster cluster;

    private Path target;

    @BeforeEach
    void start() throws IOException {
        target = Files.createDirectory(directory.resolve("backup"));
        cluster = Cluster.start(
                1,
                Map.of(
                        "cluster.name",
                        "staging",
                        "backup.target",
                        target.toString(),
                        "backup.interval",
                        "4s",
                        "http.listen",
                        "127.0.0.1:" + Ports.free()));
        restoreToNow();
    }

    @Test
    void consulsLocksStayAndItsFlagsReturn() {
        consul("-XPUT -d old", "kv/app/leader");
        consul("-XPUT -d v", "kv/app/flagged?flags=42");
        consul("-XPUT -d v", "kv/app/plain?flags=7");
        run(cluster, 0, "bin/store del app/plain && bin/store put app/plain v");
        String restore = restoreToNow();
        String session = consul("-XPUT", "session/create").split("\"", -1)[3];
        consul("-XPUT -d new", "kv/app/leader?acquire=" + session);
        consul("-XPUT -d new", "kv/app/added?acquire=" + session);
        consul("-XPUT -d v", "kv/app/plain?flags=8");
        run(cluster, 0, "bin/store del app/flagged && bin/store put app/flagged v");

        run(cluster, 0, restore);

        assertThat(consul("", "kv/app/leader?raw")).isEqualTo("new");
        assertThat(consul("", "kv/app/added")).contains(session);
        assertThat(consul("", "kv/app/flagged")).contains("\"Flags\":42");
        assertThat(consul("", "kv/app/plain")).contains("\"Flags\":0");
    }

    @Test
    void anotherClusterIsWrittenOnlyIfItIsNamed() {
        run(cluster, 0, "bin/store put app/mode test");
        String restore = restoreToNow();
        try (Cluster production = Cluster.start(1, Map.of("cluster.name", "production"))) {
            assertThat(run(production, 5, restore)).contains("from another cluster");
            run(production, 1, "bin/store get app/mode");

            run(production, 0, restore + " --set cluster.name=production");
            assertThat(run(production, 0, "bin/store get app/mode")).contains("test");
        }
    }

    /** Waits until the backup has the current revision, and returns the command that restores it. */
    private String restoreToNow() {
        long revision = cluster.revision();
        String setting = " --set backup.target=" + target;
        Await.value(Await.TIMEOUT, "a backup of revision " + revision, () -> Optional.of(
                        cluster.command(directory).shell("bin/store backup list -o json" + setting))
                .filter(list -> list.output().contains("\"to_revision\":" + revision + ",")));
        return "bin/store backup restore --from staging --prefix app/ --prune --yes --at " + revision + setting;
    }

    private String consul(String options, String path) {
        return run(
                cluster,
                0,
                "curl -fsS " + options + " 'http://" + cluster.node("n1").setting("http.listen") + "/v1/" + path + "'");
    }

    private String run(Cluster on, int exitCode, String line) {
        StoreCommand.Result result = on.command(directory).shell(line);
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }
}
