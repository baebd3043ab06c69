package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.error.StoreException;
import dev.store.raft.PeerAddress;
import dev.store.raft.ReplicaInfo.MemberAddress;
import dev.store.raft.consensus.datadir.RaftIds;
import dev.store.raft.v1.AddLearnerChange;
import dev.store.raft.v1.MembershipChange;
import dev.store.raft.v1.MoveChange;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests moving members to new addresses. A member is identified by its data directory, not by its address. */
@Timeout(90)
class RelocationTest {
    @TempDir
    Path directory;

    @Test
    void memberThatWasMovedVotesAgainAndIsListedWhereItIs() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            cluster.put("n1", "k", "v");
            String moved = cluster.follower();
            cluster.stop(moved);

            cluster.move(moved);
            cluster.start(cluster.address(moved), cluster.all());

            awaitListed(cluster);
            String leader = cluster.leader();
            String third = List.of("n1", "n2", "n3").stream()
                    .filter(name -> !name.equals(leader) && !name.equals(moved))
                    .findFirst()
                    .orElseThrow();
            cluster.stop(third);
            cluster.putWithRetries(leader, "k", "needs the moved one");
            assertThat(cluster.read(moved, "k")).isEqualTo("needs the moved one");
        }
    }

    /** There is no majority, and so no leader, until the other member learns the new address. */
    @Test
    void oneOfTwoMayBeMoved() {
        try (Cluster cluster = Cluster.start(directory, 2)) {
            cluster.put("n1", "k", "v");
            cluster.stop("n2");

            cluster.move("n2");
            cluster.start(cluster.address("n2"), cluster.all());

            awaitListed(cluster);
            cluster.putWithRetries("n1", "k", "w");
            assertThat(cluster.read("n2", "k")).isEqualTo("w");
        }
    }

    @Test
    void allMayBeMovedAtOnceAlsoThoseThatJoined() {
        try (Cluster cluster = Cluster.start(directory, 2)) {
            cluster.start(cluster.address("n3"), List.of());
            PeerAddress third = cluster.address("n3");
            change(
                    cluster,
                    MembershipChange.newBuilder()
                            .setAddLearner(AddLearnerChange.newBuilder()
                                    .setName("n3")
                                    .setClientEndpoint(third.clientEndpoint())
                                    .setRaftEndpoint(third.raftEndpoint()))
                            .build());
            change(cluster, MembershipChange.newBuilder().setPromote("n3").build());
            cluster.put("n1", "k", "v");
            cluster.stopAll();

            List.of("n1", "n2", "n3").forEach(cluster::move);
            cluster.all().forEach(member -> cluster.start(member, cluster.all()));

            awaitListed(cluster);
            assertThat(cluster.read("n1", "k")).isEqualTo("v");
            cluster.putWithRetries("n3", "k", "w");
            // A restarted member reads the addresses from the configuration, whatever its settings say.
            cluster.stop("n2");
            cluster.restart("n2");
            assertThat(cluster.read("n2", "k")).isEqualTo("w");
        }
    }

    /** One of the two nodes is started on a copy of the other's data directory, and both could vote. */
    @Test
    void aCopyOfARunningMemberIsRefused() {
        try (Cluster cluster = Cluster.start(directory, 2)) {
            MembershipChange elsewhere = MembershipChange.newBuilder()
                    .setMove(MoveChange.newBuilder()
                            .setId("n1")
                            .setClientEndpoint("client-of-n1:2")
                            .setRaftEndpoint("127.0.0.1:1"))
                    .build();

            for (String viaMember : List.of("n1", "n2")) {
                assertThatThrownBy(() -> Cluster.get(
                                cluster.replica(viaMember).localCalls().changeMembership(elsewhere)))
                        .isInstanceOf(StoreException.class)
                        .hasMessageContaining("member \"n1\" of this cluster is already running at client-of-n1:1");
            }
            assertThat(cluster.replica("n2").info().members().get(0).clientEndpoint())
                    .isEqualTo("client-of-n1:1");

            cluster.stop("n1");
            Cluster.get(cluster.replica("n2").localCalls().changeMembership(elsewhere));
            assertThat(cluster.replica("n2").info().members().get(0).clientEndpoint())
                    .isEqualTo("client-of-n1:2");
        }
    }

    private static void change(Cluster cluster, MembershipChange change) {
        Cluster.get(cluster.replica("n1").changeMembership(change));
    }

    /** Waits until every member's configuration has all new addresses, and no leader priorities. */
    private static void awaitListed(Cluster cluster) {
        Cluster.await(
                "the new addresses",
                () -> cluster.nodes.values().stream().allMatch(node -> {
                    List<MemberAddress> members = node.replica().info().members();
                    var peers = node.replica().core().raft.members();
                    return members.size() == cluster.nodes.size()
                            && members.stream()
                                    .allMatch(member -> member.clientEndpoint()
                                                    .equals(cluster.address(member.name())
                                                            .clientEndpoint())
                                            && member.raftEndpoint()
                                                    .equals(cluster.address(member.name())
                                                            .raftEndpoint()))
                            && peers.stream()
                                    .allMatch(peer -> peer.getPriority() == 0
                                            && peer.getAddress()
                                                    .equals(cluster.address(RaftIds.name(peer.getId()))
                                                            .raftEndpoint()));
                }));
    }
}
