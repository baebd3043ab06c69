package dev.store.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.StoreCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the first steps with a secured cluster, as docs/operations/security.md describes them. */
@Timeout(600)
class SecureClusterIT {
    @TempDir
    Path directory;

    private StoreCommand store;
    private int port;

    @BeforeEach
    void start() {
        store = new StoreCommand(
                Distribution.find(),
                directory,
                Map.of(
                        "HOME",
                        directory.resolve("home").toString(),
                        "STORE_LOCAL_DIR",
                        directory.resolve("cluster").toString(),
                        // The nodes run too briefly to gain from the optimizing compiler.
                        "STORE_SERVER_JVM_OPTS",
                        "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1",
                        "STORE_JIT",
                        "throughput",
                        // The warm-up costs more than the start. ExamplesIT runs it on a secured cluster.
                        "STORE_NODE_WARM_UP",
                        "false",
                        "PATH",
                        System.getenv("PATH")));
        port = StoreCommand.freeBasePort();
        // The second start finishes what the first one had no time for.
        assertThat(assertExitCode(3, "bin/store cluster start --secure --wait 1ms --base-port " + port))
                .contains("Access control is not enforced yet");
        assertExitCode(0, "bin/store cluster start --secure --wait 3m --base-port " + port);
    }

    @AfterEach
    void destroy() {
        store.shell("bin/store cluster destroy --yes");
    }

    private String assertExitCode(int exitCode, String line) {
        StoreCommand.Result result = store.shell(line);
        assertThat(result.exitCode()).as("%s: %s", line, result.output()).isEqualTo(exitCode);
        return result.output();
    }

    @Test
    void theAdministratorHasAccessAndOtherUsersLearnWhatIsMissing() throws IOException {
        assertExitCode(0, "bin/store put greeting hello --timeout 1m");
        assertThat(assertExitCode(
                        7,
                        "STORE_CONTEXTS_FILE=$PWD/none.yaml bin/store put greeting hi --ca cluster/certificates/ca.pem --endpoints 127.0.0.1:"
                                + port))
                .contains("role with write of keys \"greeting\"");
        assertExitCode(0, "echo 'correct horse' | bin/store user add bob --role reader --password-stdin");
        assertExitCode(
                0,
                "bin/store context show -o json > before && export STORE_CONFIG=$PWD/bob.yaml"
                        + " && E=$(sed 's/.*\"endpoints\":\"\\([^\"]*\\)\".*/\\1/' before)"
                        + " && echo 'correct horse' | bin/store login bob --password-stdin --endpoints $E --ca"
                        + " cluster/certificates/ca.pem");

        for (String plain : new String[] {"get greeting", "watch greeting"}) {
            assertThat(assertExitCode(
                            7,
                            "STORE_CONTEXTS_FILE=$PWD/none.yaml bin/store " + plain + " --endpoints 127.0.0.1:" + port))
                    .contains("takes only connections with TLS", "Check --ca");
        }
        assertThat(assertExitCode(0, "STORE_CONFIG=$PWD/bob.yaml bin/store get greeting"))
                .isEqualTo("hello\n");
        assertThat(assertExitCode(7, "STORE_CONFIG=$PWD/bob.yaml bin/store put greeting hi"))
                .contains("\"bob\" may not do this");
        assertThat(assertExitCode(0, "bin/store access check bob read greeting"))
                .contains("by role reader");
        assertThat(assertExitCode(0, "timeout 60 bin/store elect job me -- echo elected"))
                .contains("elected");

        SecuredScrape.check(store, directory, port);
        checkDoctor();
    }

    /** Stops two of the members. */
    private void checkDoctor() throws IOException {
        assertThat(assertExitCode(1, "STORE_CONFIG=$PWD/bob.yaml bin/store doctor --timeout 1m"))
                .contains(
                        "certificates: ok",
                        "disk: unchecked",
                        "settings: unchecked",
                        "stored-data: unchecked",
                        "`read` on the cluster");

        assertExitCode(
                0,
                "bin/store put PLANTED PLANTED --timeout 1m && bin/store config publish app/db PLANTED --secret --timeout 1m");
        // The URLs lead to the cluster's own port, which refuses them.
        String url = "http://PLANTED:PLANTED@127.0.0.1:" + port + "/PLANTED";
        Files.writeString(
                directory.resolve("cluster/node1/store.yaml"),
                "tracing:\n  endpoint: " + url + "\naccess:\n  jwt-issuer: " + url
                        + "\n  jwt-audience: store\n  jwt-keys: " + url + "?token=PLANTED\n",
                StandardOpenOption.APPEND);
        assertExitCode(0, "bin/store cluster restart 1 --wait 3m && bin/store cluster kill 3");
        assertThat(store.shell("bin/store doctor --bundle bundle.json --timeout 1m")
                        .output())
                .contains("failure-tolerance: critical", "node3: not checked", "tracing.endpoint differs")
                .doesNotContain("PLANTED@", "token=PLANTED");
        String bundle = Files.readString(directory.resolve("bundle.json"));
        assertThat(bundle)
                .contains("store-timer", "raft.election-timeout-min", "cannot be loaded from")
                .doesNotContain("PLANTED", "correct horse", "PRIVATE KEY");
        assertThat(assertExitCode(5, "bin/store doctor --bundle bundle.json")).contains("already exists");

        assertExitCode(0, "bin/store cluster kill 2");
        Await.until(
                Await.TIMEOUT,
                "the loss of the leader",
                () -> store.shell("bin/store status --timeout 1m").exitCode() == 3);
        assertThat(assertExitCode(3, "bin/store doctor -o json --timeout 1m"))
                .contains("the cluster has no leader", "available voters: 1 of 3", "backup.target is not set");
    }

    @Test
    void clusterCommandsWorkWhicheverContextIsSelected() {
        assertExitCode(
                0,
                "bin/store context add elsewhere --endpoints 127.0.0.1:1 --token other && bin/store context use elsewhere");

        assertExitCode(0, "bin/store cluster restart 1 --wait 3m");
        assertExitCode(0, "bin/store cluster stop");
        assertExitCode(0, "bin/store cluster start --wait 3m");
        assertExitCode(0, "bin/store cluster status");
        assertExitCode(0, "bin/store put greeting hello --timeout 1m");
        assertExitCode(0, "bin/store cluster destroy --yes");

        assertThat(assertExitCode(0, "bin/store context list"))
                .contains("elsewhere")
                .doesNotContain("certificates", "local");
    }
}
