package dev.store.raft.consensus.membership;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/** The voters and learners of the cluster, before or after a membership change. */
record ClusterConfiguration(List<RaftPeer> voters, List<RaftPeer> learners) {
    static ClusterConfiguration of(RaftConfiguration configuration) {
        return new ClusterConfiguration(
                List.copyOf(configuration.getCurrentPeers()),
                List.copyOf(configuration.getCurrentPeers(RaftPeerRole.LISTENER)));
    }

    List<RaftPeer> all() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }

    ClusterConfiguration with(RaftPeer peer) {
        return peer.getStartupRole() == RaftPeerRole.LISTENER
                ? new ClusterConfiguration(
                        voters,
                        Stream.concat(learners.stream(), Stream.of(peer)).toList())
                : new ClusterConfiguration(
                        Stream.concat(voters.stream(), Stream.of(peer)).toList(), learners);
    }

    ClusterConfiguration without(RaftPeer gone) {
        return new ClusterConfiguration(
                voters.stream().filter(peer -> !isSame(peer, gone)).toList(),
                learners.stream().filter(peer -> !isSame(peer, gone)).toList());
    }

    /** The configuration with a successor in place of a member; empty if that member has already been replaced or removed. */
    Optional<ClusterConfiguration> replacing(RaftPeer member, RaftPeer successor) {
        return ids(all()).contains(member.getId()) ? Optional.of(without(member).with(successor)) : Optional.empty();
    }

    /** The members that are not in another configuration. */
    List<RaftPeer> notIn(ClusterConfiguration other) {
        Set<RaftPeerId> known = ids(other.all());
        return all().stream().filter(peer -> !known.contains(peer.getId())).toList();
    }

    boolean sameAs(ClusterConfiguration other) {
        return ids(voters).equals(ids(other.voters)) && ids(learners).equals(ids(other.learners));
    }

    private static boolean isSame(RaftPeer one, RaftPeer other) {
        return one.getId().equals(other.getId());
    }

    private static Set<RaftPeerId> ids(List<RaftPeer> peers) {
        return peers.stream().map(RaftPeer::getId).collect(Collectors.toSet());
    }
}
