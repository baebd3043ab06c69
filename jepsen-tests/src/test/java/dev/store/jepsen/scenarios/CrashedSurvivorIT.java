package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Node;
import dev.store.harness.StoreCommand;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that is killed and comes back without a quorum, so that no leader can bring it up to date. */
@Timeout(600)
class CrashedSurvivorIT {
    private static final int UNAVAILABLE = 3;
    private static final int DENIED = 7;

    @Test
    void itStillEnforcesAccessControlAndHasItsLastWrite(@TempDir Path directory) {
        try (Cluster cluster = Cluster.start(2, Map.of())) {
            Node survivor = cluster.node("n1");
            StoreCommand store = cluster.command(directory);
            String at = " --endpoints " + survivor.clientEndpoint();
            // Without a quorum, a denial cannot be confirmed, and the call is retried until the timeout.
            String briefly = at + " --timeout 5s";
            String asAdmin = at + " --token \"$(cat token)\"";
            StoreCommand.Result prepared = store.shell(String.join(
                    " && ",
                    "bin/store token create admin --role administrator" + at + " > token",
                    "bin/store access mode enforce" + asAdmin,
                    "bin/store put secret last-write" + asAdmin,
                    // A linearizable read returns only once this member has applied the write.
                    "bin/store get secret" + asAdmin));
            assertThat(prepared.exitCode()).as(prepared.output()).isZero();

            cluster.nodes().forEach(Node::kill);
            survivor.start();

            String get = "bin/store get secret --serializable";
            Await.until(
                    Await.TIMEOUT,
                    "the client port",
                    () -> store.shell(get + asAdmin).exitCode() != UNAVAILABLE);
            assertThat(store.shell(get + asAdmin).output()).isEqualTo("last-write\n");
            assertThat(store.shell(get + briefly).exitCode()).isIn(DENIED, UNAVAILABLE);
        }
    }
}
