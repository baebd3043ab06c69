package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.raft.ReplicaException;
import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member reports what is wrong, and what to do about it. */
@Timeout(90)
@Tag("slow")
class ProblemReportingTest {
    @TempDir
    Path directory;

    /** The wiped member and a member that missed the write would form a majority that does not have it. */
    @Test
    void aWipedMemberDoesNotVoteAndTheMissingVotersAreReported() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3, ShortWait.NO_LEADER_REPORT)) {
            cluster.put("n1", "k", "v");
            cluster.stop("n1");
            cluster.putWithRetries("n2", "k", "acknowledged by n2 and n3");
            cluster.stopAll();
            Directories.delete(directory.resolve("n3"));

            cluster.restart("n1");
            cluster.start(cluster.address("n3"), cluster.all());

            awaitProblem(cluster, "n1", "2 of 3 voters are needed; \"n2\" does not respond at client-of-n2:1");
            awaitProblem(cluster, "n1", "\"n3\" has an empty data directory");
            cluster.restart("n2");
            cluster.leader();
            assertThat(cluster.read("n1", "k")).isEqualTo("acknowledged by n2 and n3");
            assertThat(cluster.read("n3", "k")).isEqualTo("acknowledged by n2 and n3");
        }
    }

    @Test
    void aNodeThatWaitsToBeAddedSaysHowThatIsDone() {
        try (Cluster cluster = Cluster.start(directory, 1, ShortWait.NO_LEADER_REPORT)) {
            cluster.start(cluster.address("n2"), List.of());

            awaitProblem(cluster, "n2", "store member add n2 --client client-of-n2:1 --raft 127.0.0.1:");
        }
    }

    @Test
    void aDamagedSegmentIsReportedWithItsOffsetAndTheFix() throws IOException {
        Path damaged;
        try (Cluster cluster = Cluster.start(directory, 1, Cluster::tiny)) {
            for (int i = 0; i < 30; i++) {
                cluster.put("n1", "k" + i, "x".repeat(1_000));
            }
            Path log = directory.resolve("n1/raft/" + cluster.groupId + "/current");
            cluster.stop("n1");
            try (Stream<Path> files = Files.list(log)) {
                damaged = files.filter(file -> file.getFileName().toString().matches("log_\\d+-\\d+"))
                        .sorted()
                        .findFirst()
                        .orElseThrow();
            }
            try (RandomAccessFile file = new RandomAccessFile(damaged.toFile(), "rw")) {
                file.seek(file.length() / 2);
                file.write(new byte[] {1, 2, 3, 4});
            }

            assertThatThrownBy(() -> cluster.restart("n1"))
                    .isInstanceOf(ReplicaException.class)
                    .hasMessageContaining("log file " + damaged + ": damaged at byte ")
                    .hasMessageContaining("Keep the data directory");
        }
    }

    private static void awaitProblem(Cluster cluster, String member, String text) {
        Cluster.await(
                text,
                () -> Cluster.get(cluster.replica(member).localCalls().status()).getProblemsList().stream()
                        .anyMatch(problem -> problem.contains(text)));
        assertThat(cluster.node(member).dependencies().fatal).isEmpty();
    }
}
