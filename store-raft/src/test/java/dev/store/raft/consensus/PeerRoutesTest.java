package dev.store.raft.consensus;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.store.raft.consensus.ratis.replication.RaftPort;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link PeerRoutes}. */
@Timeout(60)
class PeerRoutesTest {
    @TempDir
    Path directory;

    /** The method that this calls is private in Ratis, and another version may lack it. */
    @Test
    void eachMemberCanBeRedialedWhetherItRespondsOrNot() {
        try (Cluster cluster = Cluster.start(directory, 3)) {
            cluster.stop("n2");
            RaftPort raft = cluster.replica("n1").core().raft;

            for (String member : List.of("n2", "n3")) {
                assertThatCode(() -> raft.routes().redial(RaftPeerId.valueOf(member)))
                        .doesNotThrowAnyException();
            }
        }
    }
}
