package dev.store.jepsen.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.MemberRole;
import dev.store.harness.Await;
import dev.store.harness.Cluster;
import dev.store.harness.Distribution;
import dev.store.harness.Membership;
import dev.store.harness.Node;
import dev.store.harness.SharedCluster;
import dev.store.jepsen.workload.KvProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests divergence detection with a member whose data differs from the others' although all its checksums are valid.
 */
@ExtendWith(SharedCluster.class)
@Timeout(1_800)
class DivergenceIT {
    private static final int FATAL = 70;
    private static final int DATA_REFUSED = 5;

    private final KvProcess process = new KvProcess(SavedHistory.newRecorder(), Duration.ofSeconds(10));

    @TempDir
    Path directory;

    @Test
    void aDivergedMemberShutsDownAndRefusesToRestart(Cluster cluster) throws Exception {
        process.writeUntilAcknowledged(cluster.leader(), "divergence/k", "what-everybody-has");
        Node odd = cluster.followers().get(0);
        cluster.awaitReady(Await.TIMEOUT);
        assertThat(odd.terminate(Await.TIMEOUT)).isZero();
        corrupt(odd, "what-everybody-has", "what-nobody-wrote!");
        odd.start();
        cluster.awaitReady(Await.TIMEOUT);

        // The comparison is true on the other members and false on this one, so its state hash diverges at this
        // transaction.
        Await.until(
                Await.TIMEOUT,
                "a change that depends on the value",
                () -> process.cas(cluster.leader(), "divergence/k", "what-everybody-has", "next")
                                .isPresent()
                        || process.cas(cluster.leader(), "divergence/k", "next", "next")
                                .isPresent());

        assertThat(odd.awaitExit(Await.TIMEOUT)).isEqualTo(FATAL);
        assertThat(odd.logTail(200))
                .contains(
                        "FATAL: stopping at once: the state of member \"" + odd.name() + "\" differs from the others'")
                .contains("2 of 3 voters")
                .contains("Keep the data directory");
        assertThat(process.read(cluster.leader(), "divergence/k")).isPresent();
        odd.start();
        assertThat(odd.awaitExit(Await.TIMEOUT)).isEqualTo(DATA_REFUSED);
        assertThat(odd.logTail(20)).contains("its state differs from that of the other members");

        bringBack(cluster, odd);
    }

    /** Replaces the member, as its error message advises. */
    private static void bringBack(Cluster cluster, Node odd) {
        Await.until(Await.TIMEOUT, odd + " to be removed", () -> {
            cluster.remove(odd);
            return true;
        });
        odd.wipe();
        odd.configureToJoin();
        odd.start();
        Await.until(Await.TIMEOUT, odd + " to become a voter again", () -> {
            MemberRole role = Membership.roleOf(cluster, odd.name());
            if (role == MemberRole.MEMBER_ROLE_UNKNOWN) {
                cluster.addLearner(odd);
            } else if (role == MemberRole.MEMBER_ROLE_LEARNER) {
                cluster.promote(odd);
            }
            return role == MemberRole.MEMBER_ROLE_FOLLOWER;
        });
    }

    /**
     * Changes a value in the node's database. The harness must not import RocksDB, so a separate process does it with
     * the distribution's library.
     */
    private void corrupt(Node node, String from, String to) throws IOException, InterruptedException {
        Path source = directory.resolve("ReplaceInStorage.java");
        try (var resource = DivergenceIT.class.getResourceAsStream("/ReplaceInStorage.java.txt")) {
            assertThat(resource).isNotNull();
            Files.copy(resource, source);
        }
        File output = directory.resolve("output").toFile();
        Process replacing = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + node.temporary(),
                        "-cp",
                        Distribution.find().lib() + "/*",
                        source.toString(),
                        node.data().resolve("db").toString(),
                        from,
                        to)
                .redirectErrorStream(true)
                .redirectOutput(output)
                .start();
        assertThat(replacing.waitFor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(replacing.exitValue()).as(Files.readString(output.toPath())).isZero();
    }
}
