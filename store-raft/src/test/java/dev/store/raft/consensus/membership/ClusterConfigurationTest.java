package dev.store.raft.consensus.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;

/** Tests {@link ClusterConfiguration}. */
class ClusterConfigurationTest {
    private static RaftPeer peer(String id) {
        return RaftPeer.newBuilder().setId(id).build();
    }

    /** The leader decides on a replacement from a member list that it has read before a blocking call. */
    @Test
    void aReplacementThatHasAlreadyHappenedIsNotRepeated() {
        ClusterConfiguration before = new ClusterConfiguration(List.of(peer("n1"), peer("n2")), List.of());

        ClusterConfiguration after = before.replacing(peer("n2"), peer("n2~a")).orElseThrow();

        assertThat(after.voters()).containsExactly(peer("n1"), peer("n2~a"));
        assertThat(after.replacing(peer("n2"), peer("n2~a"))).isEmpty();
    }
}
