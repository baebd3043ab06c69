package dev.store.server.process.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.ReplicaInfo;
import dev.store.server.testing.SharedCluster;
import dev.store.server.testing.TestCluster.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the warm-up of the request path. */
@Timeout(120)
class WarmUpTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.withNamespacePerTest(3);

    @Test
    void aWarmUpAtAFollowerGoesThroughTheLogAndChangesNoRevision() {
        Node follower = SHARED.get().follower();
        ReplicaInfo before = SHARED.get().leader().server().replica().info();

        follower.server().warmUp().run();

        ReplicaInfo after = SHARED.get().leader().server().replica().info();
        assertThat(after.appliedIndex() - before.appliedIndex()).isGreaterThanOrEqualTo(WarmUp.ROUNDS);
        assertThat(after.revision()).isEqualTo(before.revision());
    }
}
