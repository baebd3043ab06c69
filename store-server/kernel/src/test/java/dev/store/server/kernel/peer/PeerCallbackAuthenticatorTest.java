package dev.store.server.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.TestAccessControl;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests peer authentication by callback, and the member secret. */
@Timeout(120)
class PeerCallbackAuthenticatorTest {
    @TempDir
    Path directory;

    @Test
    void aMemberThatMovesIsAuthenticatedWithoutTls() throws IOException {
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of())) {
            TestCluster.Node follower = cluster.follower();
            TestAccessControl.enforce(follower).token("forwarded", "reader");

            TestCluster.Node moved = cluster.move(follower);

            cluster.awaitReady();
            assertThat(cluster.leader().server().replica().info().members())
                    .anyMatch(member -> member.clientEndpoint().equals(moved.clientEndpoint()));
        }
    }

    @Test
    void aDamagedSecretIsReplacedByAnOwnerOnlyFile() throws IOException {
        Path file = Files.write(directory.resolve("proof"), new byte[64]);

        String secret = MemberSecret.of(directory);
        MemberSecret.save(directory, secret);

        assertThat(MemberSecret.of(directory)).isEqualTo(secret).matches("[0-9a-f]{64}");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }
}
