package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.TestCluster;
import dev.store.server.testing.ZooKeeperClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.WatcherEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests sessions and the tree across members and restarts. */
@Timeout(120)
@Tag("slow")
class ZooKeeperClusterTest {
    private static final int LONG_MS = 40_000;

    @Test
    void aSessionMovesLearnsWhatItMissedAndOutlastsARestart(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 3, Map.of("zookeeper.listen", TestCluster.OWN_PORT));
                RawConnection first = RawConnection.to(cluster.leader());
                RawConnection second = RawConnection.to(cluster.follower())) {
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node follower = cluster.follower();
            ConnectResponse session = first.open(LONG_MS);
            first.call(ZooDefs.OpCode.create, RawConnection.create("/mine", CreateMode.EPHEMERAL));
            long seen;
            try (ZooKeeperClient other = new ZooKeeperClient(leader)) {
                other.create("/group", "data");
                other.create("/group/member", "", CreateMode.EPHEMERAL);
                seen = first.call(ZooDefs.OpCode.exists, new ExistsRequest("/group", false))
                        .getZxid();
            }

            assertThat(second.resume(session).getTimeOut()).isEqualTo(LONG_MS);
            first.awaitClose();
            second.call(
                    ZooDefs.OpCode.setWatches, new SetWatches(seen, List.of("/mine"), List.of(), List.of("/group")));
            assertThat(second.body(new WatcherEvent()))
                    .isEqualTo(
                            new WatcherEvent(Watcher.Event.EventType.NodeChildrenChanged.getIntValue(), 3, "/group"));
            assertThat(second.receive().getXid()).isPositive();
            second.call(ZooDefs.OpCode.exists, new ExistsRequest("/group", false));
            Stat before = second.body(new Stat());

            follower.stop();
            cluster.restart(follower);
            cluster.awaitReady();

            try (RawConnection third = RawConnection.to(follower)) {
                assertThat(third.resume(session).getSessionId()).isEqualTo(session.getSessionId());
                third.call(ZooDefs.OpCode.exists, new ExistsRequest("/group", false));
                assertThat(third.body(new Stat())).isEqualTo(before);
                third.call(ZooDefs.OpCode.exists, new ExistsRequest("/mine", false));
                assertThat(third.body(new Stat()).getEphemeralOwner()).isEqualTo(session.getSessionId());
            }
        }
    }
}
