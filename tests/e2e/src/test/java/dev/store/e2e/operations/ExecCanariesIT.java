package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.e2e.released.InProcessCommand;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code store exec} leaves a bad version early, and without a connection. */
@Timeout(300)
@ExtendWith(SharedCluster.class)
class ExecCanariesIT {
    private static final Duration WAIT = Duration.ofMinutes(2);

    private final String namespace = "exec-" + UUID.randomUUID();
    private final List<Process> started = new ArrayList<>();
    private InProcessCommand store;
    private Cluster cluster;

    @TempDir
    Path directory;

    @BeforeEach
    void connect(Cluster shared) {
        cluster = shared;
        store = new InProcessCommand(
                directory,
                Map.of("STORE_ENDPOINTS", shared.endpoints(), "STORE_TIMEOUT", "60s", "STORE_NAMESPACE", namespace));
        store.succeed("config publish app/a.env MODE=good");
    }

    @AfterEach
    void stop() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void anAbortAndARollbackEndTheWaitForReadiness() {
        exec("--ready,test $MODE = good,--ready-timeout,1h");
        awaitLog("good");
        store.succeed("config gray start app/a.env MODE=bad --percent 100");
        awaitLog("good bad");
        store.succeed("config gray abort app/a.env");
        awaitLog("good bad good");
        store.succeed("config publish app/a.env MODE=worse");
        awaitLog("good bad good worse");
        store.succeed("config rollback app/a.env 1");
        awaitLog("good bad good worse good");
    }

    @Test
    void aCrashWithoutAConnectionRevertsTheCacheAndIsReportedLater() throws Exception {
        Process exec = exec("--cache-dir,cache,--timeout,5s");
        awaitLog("good");
        store.succeed("config gray start app/a.env MODE=bad --percent 100");
        awaitLog("good bad");
        Await.until(
                WAIT,
                "the acknowledgement",
                () -> store.run("config receipts app/a.env").exitCode() == 0);
        cluster.nodes().forEach(Node::pause);
        try {
            Files.createFile(directory.resolve("crash"));
            assertThat(exec.waitFor()).isEqualTo(9);
        } finally {
            cluster.nodes().forEach(Node::resume);
        }
        cluster.awaitReady(WAIT);
        Files.delete(directory.resolve("crash"));
        exec("--cache-dir,cache,--timeout,1m");
        awaitLog("good bad good");
        Await.until(
                WAIT,
                "the rejection",
                () -> store.run("config receipts app/a.env").output().contains("was rejected by i-1"));
        assertThat(store.run("config gray promote app/a.env").output())
                .contains("was rejected by i-1", "--allow rejected-version");
        assertThat(store.succeed("config gray promote app/a.env --allow rejected-version"))
                .contains("promoted");
    }

    @Test
    void theNextInstanceDoesNotTryTheRejectedCanaryOfAUsedEntry() {
        store.succeed("config publish vault/mode good");
        store.succeed("config publish app/a.env MODE=${vault/mode}");
        String options = "--ready,test $MODE = good,--ready-timeout,3s,--restart-lock,r";
        exec("i-1", options);
        exec("i-2", options);
        awaitLog("good good");

        store.succeed("config gray start vault/mode bad --percent 100");

        Await.until(
                WAIT,
                "the second rejection",
                () -> store.run("config receipts vault/mode -o json").output().contains("has been rejected already"));
        awaitLog("good good bad good");
    }

    private Process exec(String options) {
        return exec("i-1", options);
    }

    private Process exec(String instance, String options) {
        Map<String, String> environment = Map.of(
                "STORE_CONFIG",
                directory + "/contexts.yaml",
                "STORE_ENDPOINTS",
                cluster.endpoints(),
                "STORE_NAMESPACE",
                namespace);
        String line = "exec,--as," + instance + ",--entry,app/a.env,--restart,--min-uptime,0s," + options
                + ",--,sh,-c,echo $MODE >>log; until [ -e crash ]; do sleep 0.1; done; exit 9";
        Process process = new StoreCommand(Distribution.find(), directory, environment)
                .start(directory.resolve("exec.out").toFile(), line.split(",", -1));
        started.add(process);
        return process;
    }

    private void awaitLog(String modes) {
        Await.until(WAIT, "the starts " + modes, () -> {
            try {
                return Files.readString(directory.resolve("log"))
                        .replace('\n', ' ')
                        .strip()
                        .equals(modes);
            } catch (IOException e) {
                return false;
            }
        });
    }
}
