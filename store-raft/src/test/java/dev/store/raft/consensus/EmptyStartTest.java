package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.PeerAddress;
import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests a node that starts with an empty data directory and the list of founding members. */
@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class EmptyStartTest {
    @TempDir
    Path directory;

    @Test
    void lateFounderKeepsItsIdButBecomesAReplacementOnceItHasLostItsDisk() throws IOException {
        try (Cluster cluster = new Cluster(directory)) {
            List<PeerAddress> founders =
                    Stream.of("n1", "n2", "n3").map(cluster::address).toList();
            cluster.start(founders.get(0), founders);
            cluster.start(founders.get(1), founders);
            String leader = cluster.transferLeadership(cluster.leader(), "");
            long term = cluster.replica(leader).term();
            cluster.putWithRetries(leader, "k", "v");
            cluster.start(founders.get(2), founders);
            awaitReady(cluster, "n3");
            // On a busy machine another election may have followed the write.
            if (cluster.replica(leader).term() == term) {
                assertThat(id(cluster, "n3")).isEqualTo("n3");
            }

            cluster.stop("n3");
            Directories.delete(directory.resolve("n3"));
            cluster.start(founders.get(2), founders);

            assertThat(id(cluster, "n3")).startsWith("n3~");
            awaitReady(cluster, "n3");
            cluster.stop("n1");
            cluster.putWithRetries("n2", "k", "w");
            assertThat(cluster.read("n3", "k")).isEqualTo("w");
            assertThat(cluster.node("n3").dependencies().fatal).isEmpty();
        }
    }

    @Test
    void aFounderStartsWithACorrectedListOfMembers() {
        try (Cluster cluster = new Cluster(directory)) {
            PeerAddress self = cluster.address("n1");
            cluster.start(self, List.of(self, cluster.address("typo")));
            cluster.stop("n1");

            List<PeerAddress> founders = List.of(self, cluster.address("n2"));
            founders.forEach(founder -> cluster.start(founder, founders));

            cluster.putWithRetries("n1", "k", "v");
            assertThat(cluster.read("n2", "k")).isEqualTo("v");
        }
    }

    @Test
    void clusterFormsAlthoughItsFirstLeaderStopsBeforeAnyFollowerHasAnEntry() {
        try (Cluster cluster = new Cluster(directory)) {
            List<PeerAddress> founders =
                    Stream.of("n1", "n2", "n3").map(cluster::address).toList();
            List<String> running = List.of("n1", "n2");
            running.forEach(cluster.partition()::starve);
            running.forEach(name -> cluster.start(cluster.address(name), founders));
            Predicate<String> hasLog = name -> cluster.log(name).getLastIndex() >= 0;
            Cluster.await("the first entry", () -> running.stream().anyMatch(hasLog));
            String winner = running.stream().filter(hasLog).findFirst().orElseThrow();

            cluster.stop(winner);
            cluster.partition().heal();
            cluster.start(cluster.address(winner), founders);

            cluster.putWithRetries("n1", "k", "v");
            assertThat(running).allMatch(name -> id(cluster, name).equals(name));
        }
    }

    @Test
    void nodeThatStartsWhileTheOthersAreDownAcceptsNothingUnderItsOldId() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            cluster.putWithRetries("n1", "k", "v");
            List.of("n1", "n2", "n3")
                    .forEach(name -> assertThat(cluster.read(name, "k")).isEqualTo("v"));
            loseDiskWhileAllAreDown(cluster, "w");
            // The second time, the cluster no longer has a member with the founding id.
            loseDiskWhileAllAreDown(cluster, "x");
        }
    }

    private void loseDiskWhileAllAreDown(Cluster cluster, String value) throws IOException {
        cluster.stopAll();
        Directories.delete(directory.resolve("n3"));
        cluster.start(cluster.address("n3"), cluster.all());

        cluster.restart("n1");
        cluster.restart("n2");
        cluster.putWithRetries("n1", "k", value);
        List<String> fatalErrors = cluster.node("n3").dependencies().fatal;
        Cluster.await("the request to restart", () -> !fatalErrors.isEmpty());

        assertThat(fatalErrors).singleElement().asString().contains("join as a replacement");
        assertThat(cluster.replica("n3").core().applied.index()).isEqualTo(-1);
        cluster.stop("n3");
        cluster.start(cluster.address("n3"), cluster.all());
        awaitReady(cluster, "n3");
        assertThat(id(cluster, "n3")).startsWith("n3~");
        assertThat(cluster.read("n3", "k")).isEqualTo(value);
    }

    @Test
    void twoNodesThatLostTheirDisksDoNotFoundANewClusterBesideTheSurvivor() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            cluster.putWithRetries("n1", "k", "v");
            cluster.stopAll();
            cluster.restart("n1");
            for (String lost : List.of("n2", "n3")) {
                Directories.delete(directory.resolve(lost));
                cluster.start(cluster.address(lost), cluster.all());
                assertThat(id(cluster, lost)).startsWith(lost + "~");
            }
        }
    }

    /** A replacement needs a leader, which one of two voters cannot become alone. */
    @Test
    void oneOfTwoVotersIsRefilledUnderItsOldId() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 2)) {
            cluster.putWithRetries("n1", "k", "v");
            cluster.stopAll();
            Directories.delete(directory.resolve("n2"));
            cluster.restart("n1");
            cluster.start(cluster.address("n2"), cluster.all());

            awaitReady(cluster, "n2");
            assertThat(cluster.read("n2", "k")).isEqualTo("v");
        }
    }

    private static void awaitReady(Cluster cluster, String name) {
        Cluster.await(name + " to be ready", () -> cluster.replica(name).info().ready());
    }

    private static String id(Cluster cluster, String name) {
        return cluster.replica(name).core().raft.id();
    }
}
