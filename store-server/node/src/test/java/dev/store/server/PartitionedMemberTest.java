package dev.store.server;

import dev.store.api.client.StoreClient;
import dev.store.api.client.Watch;
import dev.store.api.client.WatchEvents;
import dev.store.api.client.WatchListener;
import dev.store.api.configuration.ConfigSubscriber;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.Registration;
import dev.store.api.discovery.ServiceWatch;
import dev.store.api.locks.Observation;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestCluster.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that subscribers on a partitioned member move to another member and miss no change. */
@Timeout(120)
@Tag("slow")
class PartitionedMemberTest {
    @TempDir
    Path directory;

    @Test
    void subscribersOfAllKindsSeeTheWritesOfTheMajority() throws IOException {
        try (TestCluster cluster = TestCluster.startBehindProxies(directory, 3)) {
            Node alone = cluster.follower();
            Node other = cluster.leader();
            Set<String> seen = ConcurrentHashMap.newKeySet();
            try (StoreClient writer = StoreClient.connect(other.clientEndpoint());
                    StoreClient follower = StoreClient.builder()
                            .endpoints(List.of(alone.clientEndpoint(), other.clientEndpoint()))
                            .inOrder()
                            .build();
                    Watch watch = follower.watch().prefix("k").start(new WatchListener() {
                        @Override
                        public void onEvents(WatchEvents events) {
                            seen.add("key");
                        }
                    });
                    ServiceWatch service = follower.services().watch("s", update -> {
                        if (!update.changed().isEmpty()) {
                            seen.add("instance");
                        }
                    });
                    ConfigSubscriber config =
                            follower.config().follow().entry("g/e").start(change -> seen.add("entry"));
                    Observation election = follower.locks().observe("l", leader -> {
                        if (leader.isPresent()) {
                            seen.add("leader");
                        }
                    })) {
                config.begun().join();

                cluster.cutOff(alone, true);
                try {
                    writer.kv().put("k", "v").join();
                    writer.services()
                            .register(Registration.of("s", "h", "1")
                                    .address("10.0.0.1")
                                    .persistent())
                            .join();
                    writer.config().publish(Draft.of("g/e", "on")).join();
                    writer.locks().lock("l").join();

                    TestCluster.await(
                            "all changes", () -> seen.containsAll(Set.of("key", "instance", "entry", "leader")));
                } finally {
                    cluster.cutOff(alone, false);
                }
            }
        }
    }
}
