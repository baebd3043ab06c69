package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.access.Mode;
import dev.store.api.access.RecoveryFiles;
import dev.store.api.client.StoreClient;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.testing.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the owner of a data directory regains access to a cluster without TLS whose only administrator token is
 * lost.
 */
@Timeout(120)
@Tag("slow")
class AccessRecoveryTest {
    @TempDir
    Path directory;

    @Test
    void accessIsRecoveredBeforeAndAfterARestoreAndIsAudited() throws IOException {
        Path audit = directory.resolve("audit.log");
        Path backup = directory.resolve("backup.store");
        Map<String, String> settings = new HashMap<>(Map.of("cluster.name", "first", "audit.file", audit.toString()));
        try (TestCluster cluster = TestCluster.start(directory, 1, settings)) {
            lockOut(cluster);
            try (StoreClient admin = connect(cluster, recover())) {
                assertThat(admin.access().whoAmI().join().principal()).isEqualTo("token:recovery:n1");
                admin.maintenance().snapshot(backup).join();
                admin.access()
                        .users()
                        .createWithoutPassword("boss", "administrator")
                        .join();
                assertThatThrownBy(() -> admin.access().tokens().revoke("lost").join())
                        .hasMessageContaining("no administrator who can authenticate");
            }
            cluster.node(0).stop();
            assertThat(Files.readAllLines(audit))
                    .anyMatch(line -> line.contains("\"system:recovery\"") && line.contains("recovery:n1"));

            assertThat(restore(backup))
                    .contains("Access mode: enforce.", "revoked after the backup", "store access recover");
            settings.put("cluster.name", "second");
            cluster.restart(cluster.node(0));
            cluster.awaitReady();
            String first = recover();
            try (StoreClient admin = connect(cluster, recover());
                    StoreClient replaced = connect(cluster, first)) {
                assertThat(admin.kv().get("kept").join().entry()).isPresent();
                admin.access()
                        .users()
                        .create("root", "correct horse", "administrator")
                        .join();
                admin.access().tokens().revoke("lost").join();
                assertThatThrownBy(() -> replaced.kv().get("kept").join()).hasMessageContaining("token is unknown");
            }
        }
    }

    private static void lockOut(TestCluster cluster) {
        try (StoreClient open = StoreClient.builder()
                .endpoints(cluster.node(0).clientEndpoint())
                .timeout(Duration.ofSeconds(30))
                .build()) {
            open.kv().put("kept", "value").join();
            open.access().tokens().create("lost", "administrator").join();
            open.access().mode(Mode.ENFORCE).join();
        }
    }

    private String recover() throws IOException {
        Path request = Files.createFile(directory.resolve("n1").resolve(RecoveryFiles.REQUEST));
        Path response = request.resolveSibling(RecoveryFiles.TOKEN);
        TestCluster.await("the recovery token", () -> Files.exists(response));
        assertThat(request).doesNotExist();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(response)))
                .isEqualTo("rw-------");
        String token = Files.readString(response).strip();
        Files.delete(response);
        return token;
    }

    private String restore(Path backup) throws IOException {
        Path data = directory.resolve("n1");
        Files.move(data, directory.resolve("old"));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(output, true, StandardCharsets.UTF_8);
        List<String> line = List.of(
                "snapshot",
                "restore",
                backup.toString(),
                "--cluster.name=second",
                "--node.name=n1",
                "--node.data=" + data);
        assertThat(new ServerMain(print, print, Map.of()).run(line)).isEqualTo(ExitCode.OK);
        return output.toString(StandardCharsets.UTF_8);
    }

    private static StoreClient connect(TestCluster cluster, String token) {
        return StoreClient.builder()
                .endpoints(cluster.node(0).clientEndpoint())
                .timeout(Duration.ofSeconds(30))
                .token(token)
                .build();
    }
}
