package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.raft.FoundingId;
import dev.store.raft.FoundingPolicy;
import dev.store.raft.ReplicaOptions;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.datadir.FoundingFile;
import dev.store.raft.v1.MembershipChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.server.DivisionInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a cluster gets its founding id, and when nodes without data may found one. */
@Timeout(120)
class FoundingTest {
    @TempDir
    Path directory;

    private Cluster cluster;

    @BeforeEach
    void listThreeFounders() {
        cluster = new Cluster(directory);
        List.of("n1", "n2", "n3").forEach(cluster::address);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void clusterFormsWithAnyMajorityAfterAllVotersOfTheFirstElectionStopped() {
        String winner = interruptFirstElection();
        start(winner, "n3");
        cluster.putWithRetries("n3", "k", "v");
        assertThat(id("n3").isFinal()).isTrue();
        assertThat(id(winner)).isEqualTo(id("n3"));
    }

    @Test
    @Tag("full")
    void firstLeaderThatCommittedNothingFollowsTheNextOne() {
        String winner = interruptFirstElection();
        start(winner.equals("n1") ? "n2" : "n1", "n3");
        cluster.putWithRetries("n3", "k", "v");
        start(winner);
        awaitReady(winner);
        assertThat(id(winner)).isEqualTo(id("n3"));
        assertThat(problems(winner) + problems("n3")).doesNotContain("another history");
    }

    /** Stops n1 and n2 when one of them has its first entry and the other has only voted. Returns the former. */
    private String interruptFirstElection() {
        List<String> running = List.of("n1", "n2");
        running.forEach(cluster.partition()::starve);
        start("n1", "n2");
        Predicate<String> hasLog = name ->
                cluster.replica(name).core().raft.division().getRaftLog().getFlushIndex() >= 0;
        Cluster.await("the first entry", () -> running.stream().anyMatch(hasLog));
        String winner = running.stream().filter(hasLog).findFirst().orElseThrow();
        cluster.stopAll();
        cluster.partition().heal();
        return winner;
    }

    @Test
    @Tag("full")
    void foundersThatWaitForAllFoundOnlyOnce() throws IOException {
        policy(FoundingPolicy.Mode.ALL);
        start("n1", "n2");
        assertThatNoElectionStarts("n1", "n2");
        assertThat(problems("n1")).contains("cluster.founding is all", "client-of-n3");
        start("n3");
        cluster.putWithRetries("n1", "k", "v");
        String survivor = cluster.leader();
        cluster.stopAll();

        List<String> lost = Stream.of("n1", "n2", "n3")
                .filter(name -> !name.equals(survivor))
                .toList();
        for (String name : lost) {
            Directories.delete(directory.resolve(name));
            start(name);
        }
        start(survivor);
        for (String name : lost) {
            Cluster.await(
                    "a replacement",
                    () -> cluster.node(name).dependencies().fatal.toString().contains("replacement"));
            assertThat(id(name)).isEqualTo(FoundingId.UNKNOWN);
        }
    }

    @Test
    void nodesThatMayNotFoundNeitherVoteNorCampaign() throws IOException {
        FoundingFile.write(Files.createDirectory(directory.resolve("n2")), FoundingId.UNKNOWN.draw());
        start("n1");
        policy(FoundingPolicy.Mode.NEVER);
        start("n3");
        assertThatNoElectionStarts("n1", "n3");
        assertThat(problems("n3")).contains("cluster.founding is never");

        policy(FoundingPolicy.Mode.MAJORITY);
        start("n2");
        assertThat(problems("n2")).contains("has belonged to a cluster");
    }

    @Test
    void onlyFounderObeysItsSettingItsFileAndItsWitnesses() throws IOException {
        policy(FoundingPolicy.Mode.NEVER);
        assertThatThrownBy(() -> startAlone("n1")).hasMessageContaining("cluster.founding is never");

        policy(FoundingPolicy.Mode.ALL);
        assertThat(startAlone("n1")).isEqualTo("n1");
        cluster.putWithRetries("n1", "k", "v");

        FoundingFile.write(Files.createDirectory(directory.resolve("n2")), id("n1"));
        assertThat(startAlone("n2")).startsWith("n2~");

        policy(FoundingPolicy.Mode.ALL, cluster.address("n1").clientEndpoint());
        assertThat(startAlone("n3")).startsWith("n3~");
    }

    @Test
    void memberThatWouldFoundAloneHasNoOtherMembers() throws IOException {
        policy(FoundingPolicy.DEFAULT.mode());
        startAlone("n1");
        cluster.putWithRetries("n1", "k", "v");
        cluster.start(cluster.address("n2"), List.of());
        MembershipChange add = MembershipChanges.add(cluster.address("n2"));

        assertThatThrownBy(() -> Cluster.get(cluster.replica("n1").changeMembership(add)))
                .hasMessageContaining("cluster.founding: never");

        cluster.stop("n1");
        policy(FoundingPolicy.Mode.NEVER);
        startAlone("n1");
        cluster.putWithRetries("n1", "k", "v");
        Cluster.get(cluster.replica("n1").changeMembership(add));
        cluster.stop("n1");
        policy(FoundingPolicy.DEFAULT.mode());

        assertThatThrownBy(() -> startAlone("n1")).hasMessageContaining("cluster.founding: never");
    }

    @Test
    void damagedFileIsWrittenAgainFromTheConfiguration() throws IOException {
        startAlone("n1");
        cluster.putWithRetries("n1", "k", "v");
        FoundingId id = id("n1");
        cluster.stop("n1");
        Path file = directory.resolve("n1").resolve(FoundingFile.NAME);
        Files.writeString(file, Files.readString(file).replace(id.random(), "0".repeat(32)));
        startAlone("n1");
        assertThat(FoundingFile.read(directory.resolve("n1"))).isEqualTo(id);
    }

    @Test
    @Tag("full")
    void memberOnAnOldDiskImageReportsItsLossAndCatchesUp() throws IOException {
        startAlone("n1");
        cluster.putWithRetries("n1", "k", "old");
        // As the only voter, n1 leads throughout, and so remembers what n2 has reported.
        cluster.restart("n2");
        Cluster.get(cluster.replica("n1").changeMembership(MembershipChanges.add(cluster.address("n2"))));
        awaitReady("n2");
        assertThat(id("n2")).isEqualTo(id("n1"));
        cluster.stop("n2");
        Path data = directory.resolve("n2");
        Path image = directory.resolve("image");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, image.resolve(data.relativize(file)));
            }
        }
        cluster.restart("n2");
        cluster.putWithRetries("n1", "k", "new");
        long committed = cluster.log("n1").getCommittedIndex();
        Cluster.await(
                "the report of n2",
                () -> cluster.replica("n1").core().raft.division().getCommitInfos().stream()
                        .allMatch(member -> member.getCommitIndex() >= committed));
        assertThat(problems("n2")).doesNotContain("lost entries");
        cluster.stop("n2");

        Directories.delete(data);
        Files.move(image, data);
        cluster.restart("n2");
        Cluster.await("the lost write", () -> cluster.log("n2").getAppliedIndex() >= committed);
        assertThat(problems("n2")).contains("lost entries that it had acknowledged");
    }

    /** Waits until each node has timed out as a follower, and checks that its pre-vote has failed. */
    private void assertThatNoElectionStarts(String... names) {
        for (String name : names) {
            DivisionInfo info = cluster.replica(name).core().raft.division().getInfo();
            for (int timeouts = 0; timeouts < 2; timeouts++) {
                AtomicLong inRole = new AtomicLong();
                Cluster.await("a change of role", () -> {
                    long now = info.getRoleInfoProto().getRoleElapsedTimeMs();
                    return now < inRole.getAndSet(now);
                });
            }
            assertThat(info.getCurrentTerm()).isZero();
        }
    }

    private void policy(FoundingPolicy.Mode mode, String... witnesses) {
        cluster.tuning = options -> new ReplicaOptions(
                options.self(),
                options.groupId(),
                options.initialMembers(),
                options.location(),
                options.timings(),
                options.storage(),
                options.batching(),
                new FoundingPolicy(mode, List.of(witnesses)),
                options.maxFeatureLevel());
    }

    private void start(String... names) {
        for (String name : names) {
            cluster.start(cluster.address(name), cluster.all());
        }
    }

    /** Starts a node that lists only itself, and returns its Raft id. */
    private String startAlone(String name) {
        return cluster.start(cluster.address(name), List.of(cluster.address(name)))
                .replica()
                .core()
                .raft
                .id();
    }

    private void awaitReady(String name) {
        Cluster.await(name + " to be ready", () -> cluster.replica(name).info().ready());
    }

    private FoundingId id(String name) {
        return cluster.founding(name).id();
    }

    private String problems(String name) {
        return Cluster.get(cluster.replica(name).localCalls().status())
                .getProblemsList()
                .toString();
    }
}
