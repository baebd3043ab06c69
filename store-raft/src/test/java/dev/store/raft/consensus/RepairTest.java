package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.raft.PeerAddress;
import dev.store.raft.SnapshotFile;
import dev.store.raft.consensus.datadir.DataDirectory;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.ratis.log.RaftMetadata;
import dev.store.raft.consensus.recovery.HealthyMajority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests how members find damage in their files, and when they repair themselves. The test does the restarts that they request. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class RepairTest {
    @TempDir
    Path directory;

    @Test
    void aDamagedLeaderLetsAnotherMemberFillAReplacementAndThenRepairsItself() throws IOException {
        try (Cluster cluster = start(3)) {
            String leader = cluster.leader();
            String replaced = cluster.follower();
            cluster.stop(replaced);
            Directories.delete(directory.resolve(replaced));
            flipTable(leader);
            cluster.start(cluster.address(replaced), cluster.all());

            Cluster.await(
                    "the replacement",
                    Cluster.SNAPSHOT_TIMEOUT,
                    () -> cluster.replica(replaced).info().ready());
            // After an unrelated election, the damaged member has sent nothing, and only its scrub finds the damage.
            cluster.replica(leader).core().events.logUnreadable();
            Cluster.await(
                    "a request to restart",
                    () -> !cluster.node(leader).dependencies().fatal.isEmpty());
            cluster.stop(leader);
            // With these settings, an empty directory would found a cluster.
            cluster.start(cluster.address(leader), List.of(cluster.address(leader)));
            Cluster.await(
                    "the repair",
                    Cluster.SNAPSHOT_TIMEOUT,
                    () -> cluster.replica(leader).info().ready());

            assertThat(cluster.replica(leader).core().raft.id()).isNotEqualTo(leader);
            assertThat(cluster.readLocal(leader, "a6")).isNotEmpty().isEqualTo(cluster.readLocal(replaced, "a6"));
            assertThat(directory.resolve(leader + "/damaged/REASON")).content().contains("checksum mismatch");
            assertThat(cluster.node(replaced).dependencies().fatal).isEmpty();

            Cluster.await(
                    "the advice to clean up", () -> problems(cluster, leader).contains("then delete"));
            cluster.partition().isolate(leader, cluster.nodes.keySet());
            Cluster.await(
                    "the loss of the majority",
                    () -> cluster.replica(leader).info().leader() == null);
            assertThat(problems(cluster, leader)).contains("was repaired").doesNotContain("delete");
        }
    }

    @Test
    void aMemberWhoseListOfMembersIsDamagedRepairsItself() throws IOException {
        try (Cluster cluster = start(3)) {
            String member = cluster.follower();
            List<PeerAddress> founders = cluster.all();
            cluster.stop(member);
            Files.write(Harm.find(directory.resolve(member), "raft-meta.conf").getFirst(), new byte[] {-1});

            assertThatThrownBy(() -> cluster.start(cluster.address(member), founders))
                    .hasMessageContaining("raft-meta.conf");
            cluster.start(cluster.address(member), founders);

            Cluster.await(
                    "the repair",
                    Cluster.SNAPSHOT_TIMEOUT,
                    () -> cluster.replica(member).info().ready());
            assertThat(cluster.read(member, "a11")).isNotEmpty();
        }
    }

    @Test
    void twoDamagedMembersDoNotCountOnEachOther() throws IOException {
        // The log is kept: if n3 misses an entry, neither damaged member could send it a snapshot.
        try (Cluster cluster = start(3, 1_000)) {
            cluster.stop("n3");
            for (String name : List.of("n1", "n2")) {
                flipTable(name);
                assertThatThrownBy(() -> save(cluster, name)).hasMessageContaining("has damaged files");
            }
            cluster.restart("n3");
            Cluster.await("the healthy member to lead", () -> cluster.leader().equals("n3"));
            cluster.putWithRetries("n3", "still", "served");

            for (String name : List.of("n1", "n2")) {
                ReplicaCore core = cluster.replica(name).core();
                Map<String, String> voters = RaftMetadata.voters(DataDirectory.logDirectory(core.options));
                assertThat(voters).hasSize(3);
                assertThat(new HealthyMajority(core.options, core.raft.endpoints(), voters).exists())
                        .isFalse();
                assertThat(problems(cluster, name)).contains("damaged files", "Keep the data directory");
                assertThat(cluster.node(name).dependencies().fatal).isEmpty();
            }
        }
    }

    @Test
    void theScrubOfASingleMemberReportsDamageUntilTheFileIsIntactAgain() throws IOException {
        try (Cluster cluster = start(1)) {
            Harm.fill(cluster, "b");
            for (Path file : List.of(
                    Harm.find(directory, "log_\\d+-2\\d").get(0),
                    Harm.find(directory.resolve("n1/db"), ".*sst").get(1),
                    Harm.find(directory.resolve("n1/snapshots"), "CURRENT").get(0))) {
                for (boolean damaged : List.of(true, false)) {
                    Harm.FLIP.to(file);
                    cluster.replica("n1").core().events.logUnreadable();
                    Cluster.await(
                            file + " damaged: " + damaged,
                            () -> problems(cluster, "n1").contains(file.toString()) == damaged);
                }
            }
            assertThat(cluster.node("n1").dependencies().fatal).isEmpty();
        }
    }

    @Test
    void aSurvivorWithoutMarkersSavesItsWholeLogAndPurgesNothingThatRatisStillNeeds() throws IOException {
        try (Cluster cluster = start(2)) {
            Harm.fill(cluster, "b");
            assertThat(cluster.read("n1", "b11")).isNotEmpty();
            long revision = cluster.replica("n1").info().revision();
            cluster.stopAll();
            assertThat(cluster.restart("n1").replica().core().machine.takeSnapshot())
                    .isNegative();
            cluster.stop("n1");

            Directories.delete(directory.resolve("n2/db"));
            for (Path marker : Harm.find(directory.resolve("n2"), "APPLIED|COMMITTED")) {
                Files.write(marker, new byte[0]);
            }
            cluster.restart("n2");
            assertThat(save(cluster, "n2").revision()).isEqualTo(revision);
        }
    }

    private Cluster start(int size) {
        return start(size, 0);
    }

    private Cluster start(int size, long entriesKept) {
        Cluster cluster = Harm.start(directory, size, entriesKept);
        Harm.fill(cluster, "a");
        for (String name : cluster.nodes.keySet()) {
            Cluster.await(
                    "the last write", () -> !cluster.readLocal(name, "a11").isEmpty());
            save(cluster, name);
        }
        return cluster;
    }

    private SnapshotFile save(Cluster cluster, String name) {
        return Cluster.get(cluster.replica(name).writeSnapshot(directory.resolve("backup")));
    }

    private void flipTable(String name) throws IOException {
        Harm.FLIP.to(Harm.find(directory.resolve(name + "/db"), ".*sst").get(0));
    }

    private static String problems(Cluster cluster, String name) {
        return Cluster.get(cluster.replica(name).localCalls().status())
                .getProblemsList()
                .toString();
    }
}
