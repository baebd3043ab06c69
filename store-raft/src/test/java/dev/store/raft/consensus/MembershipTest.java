package dev.store.raft.consensus;

import static dev.store.raft.consensus.MembershipChanges.add;
import static dev.store.raft.consensus.MembershipChanges.change;
import static dev.store.raft.consensus.MembershipChanges.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.MemberRole;
import dev.store.raft.ReplicaInfo;
import dev.store.raft.consensus.datadir.Directories;
import dev.store.raft.consensus.leadership.Quorum;
import dev.store.raft.v1.Asker;
import dev.store.raft.v1.MembershipChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests removing and replacing members, and transferring leadership. */
@Timeout(90)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class MembershipTest {
    @TempDir
    Path directory;

    @Test
    void emptiedMemberComesBackByRemoveAndAdd() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3, Cluster::tiny)) {
            String lost = cluster.follower();
            String viaMember = cluster.leader();
            cluster.put(viaMember, "k", "v");
            cluster.putUntilPurged(viaMember, 5);
            cluster.stop(lost);
            Directories.delete(directory.resolve(lost));

            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setRemove(lost).build());
            cluster.start(cluster.address(lost), List.of());
            change(cluster, viaMember, add(cluster.address(lost)));
            assertThat(cluster.replica(lost).info().role()).isEqualTo(MemberRole.MEMBER_ROLE_LEARNER);
            assertThat(cluster.read(lost, "k")).isEqualTo("v");
            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setPromote(lost).build());

            Cluster.await(
                    lost + " to be a follower",
                    () -> cluster.replica(lost).info().role() == MemberRole.MEMBER_ROLE_FOLLOWER);
            // This member is now needed for the majority.
            String third = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(viaMember) && !name.equals(lost))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(third);
            cluster.put(viaMember, "k", "w");
            assertThat(cluster.read(lost, "k")).isEqualTo("w");
            assertThat(cluster.node(lost).dependencies().fatal).isEmpty();
        }
    }

    /** Covers a member that joined later and a founding member. */
    @Test
    void aMemberStartedToJoinWithAnEmptyDirectoryReplacesItsPredecessor() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 2)) {
            String viaMember = cluster.leader();
            String other = viaMember.equals("n1") ? "n2" : "n1";
            cluster.start(cluster.address("n3"), List.of());
            change(cluster, viaMember, add(cluster.address("n3")));
            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setPromote("n3").build());
            cluster.put(viaMember, "k", "v");

            losesItsDisk(cluster, "n3", viaMember);
            losesItsDisk(cluster, other, viaMember);

            cluster.stop("n3");
            cluster.putWithRetries(viaMember, "k", "w");
            assertThat(cluster.read(other, "k")).isEqualTo("w");
        }
    }

    private void losesItsDisk(Cluster cluster, String lost, String leader) throws IOException {
        cluster.stop(lost);
        Directories.delete(directory.resolve(lost));
        cluster.start(cluster.address(lost), List.of());

        String id = cluster.replica(lost).core().raft.self().toString();
        Cluster.await(lost + " to vote again", () -> {
            Quorum quorum =
                    Quorum.of(cluster.replica(leader).core().raft.division().getRaftConf());
            return quorum.voters().contains(id) && quorum.previous().isEmpty();
        });
    }

    /** Votes and acknowledgements belong to a data directory, not to a name. */
    @Test
    void theOldDirectoryOfAReplacedMemberIsNotMistakenForItsSuccessor() throws IOException {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String replaced = cluster.follower();
            String viaMember = cluster.leader();
            cluster.put(viaMember, "before", "v");
            cluster.stop(replaced);
            Path old = directory.resolve("old");
            Files.move(directory.resolve(replaced), old);
            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setRemove(replaced).build());
            cluster.start(cluster.address(replaced), List.of());
            change(cluster, viaMember, add(cluster.address(replaced)));
            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setPromote(replaced).build());
            String away = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(viaMember) && !name.equals(replaced))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(away);
            cluster.putWithRetries(viaMember, "k", "acknowledged by the successor");
            cluster.stop(replaced);
            cluster.stop(viaMember);

            Files.move(directory.resolve(replaced), directory.resolve("successor"));
            Files.move(old, directory.resolve(replaced));
            cluster.restart(replaced);
            cluster.restart(away);
            long start = System.nanoTime();
            Cluster.await("several elections", () -> {
                assertThat(cluster.replica(away).info().leader()).isNull();
                return System.nanoTime() - start > 4_000_000_000L;
            });
            cluster.restart(viaMember);

            assertThat(cluster.read(away, "k")).isEqualTo("acknowledged by the successor");
            assertThat(cluster.replica(viaMember).info().members())
                    .extracting(ReplicaInfo.MemberAddress::name)
                    .containsExactly("n1", "n2", "n3");
        }
    }

    @Test
    void memberThatIsRemovedStopsAndSaysWhy() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String gone = cluster.follower();
            String viaMember = cluster.leader();
            cluster.put(viaMember, "k", "v");

            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setRemove(gone).build());

            Cluster.await(
                    gone + " to stop",
                    () -> !cluster.node(gone).dependencies().fatal.isEmpty());
            assertThat(cluster.node(gone).dependencies().fatal.get(0)).contains("was removed from the cluster");
            assertThat(cluster.replica(viaMember).info().members()).hasSize(2);
            cluster.put(viaMember, "k", "w");
        }
    }

    @Test
    void aLeaderThatIsRemovedTransfersLeadershipFirst() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String gone = cluster.leader();
            String viaMember = cluster.follower();

            change(
                    cluster,
                    viaMember,
                    MembershipChange.newBuilder().setRemove(gone).build());

            assertThat(cluster.leader()).isNotEqualTo(gone);
            cluster.put(viaMember, "k", "w");
        }
    }

    @Test
    void unsafeAndUnknownChangesAreRefused() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            cluster.put(leader, "k", "v");

            refused(
                    ErrorCode.MEMBER_NOT_FOUND,
                    () -> change(
                            cluster,
                            leader,
                            MembershipChange.newBuilder().setRemove("nobody").build()));
            refused(
                    ErrorCode.MEMBER_NOT_FOUND,
                    () -> change(
                            cluster,
                            leader,
                            MembershipChange.newBuilder().setPromote("n1").build()));
            refused(ErrorCode.MEMBER_EXISTS, () -> change(cluster, leader, add(cluster.address("n1"))));
            refused(
                    ErrorCode.INVALID_ARGUMENT,
                    () -> change(cluster, leader, add("Upper Case", "127.0.0.1:1", "client-of-x:1")));
            refused(
                    ErrorCode.MEMBER_NOT_FOUND,
                    () -> Cluster.get(
                            cluster.replica(leader).transferLeadership(Asker.getDefaultInstance(), "nobody")));
            assertThat(cluster.replica(leader).info().members()).hasSize(3);
        }
    }

    /** The leader's state for a follower is some heartbeats old, so it must probe the follower. */
    @Test
    void voterThatIsNeededCannotBeRemovedRightAfterAnotherDied() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String leader = cluster.leader();
            List<String> others = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(leader))
                    .toList();
            String dead = others.get(0);
            String alive = others.get(1);
            cluster.put(leader, "k", "v");
            cluster.stop(dead);

            assertThatThrownBy(() -> change(
                            cluster,
                            leader,
                            MembershipChange.newBuilder().setRemove(alive).build()))
                    .isInstanceOfSatisfying(
                            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSAFE_MEMBERSHIP))
                    .hasMessageContaining("[" + leader + "], which respond, and [" + dead + "], which do not");
            assertThat(cluster.replica(leader).info().members()).hasSize(3);

            change(
                    cluster,
                    leader,
                    MembershipChange.newBuilder().setRemove(dead).build());
            assertThat(cluster.replica(leader).info().members()).hasSize(2);
            cluster.put(leader, "k", "w");
        }
    }

    @Test
    void leadershipGoesToTheVoterThatIsNamed() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            String follower = cluster.follower();

            assertThat(cluster.transferLeadership(follower, follower)).isEqualTo(follower);

            assertThat(cluster.leader()).isEqualTo(follower);
            cluster.put("n1", "k", "v");
        }
    }
}
