package dev.store.server.crossprotocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import dev.store.api.v1.DeregisterRequest;
import dev.store.api.v1.DiscoveryGrpc;
import dev.store.api.v1.ListServicesRequest;
import dev.store.api.v1.RegisterRequest;
import dev.store.server.testing.DiscoveryCalls;
import dev.store.server.testing.SmallHeap;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that service names that come and go do not fill a small heap. */
@Timeout(1_200)
@Tag("long")
@Isolated("its child process takes ports from the range of this JVM")
class ServiceTurnoverHeapTest {
    private static final int NAMES = 200_000;
    private static final int AT_ONCE = 250;

    @Test
    void aHeapOf128MebibytesSurvives200000Names(@TempDir Path directory) throws IOException, InterruptedException {
        assertThat(SmallHeap.run(128, ServiceTurnoverHeapTest.class, directory)).contains("names: " + NAMES);
    }

    public static void main(String[] args) throws Exception {
        try (TestCluster cluster = TestCluster.start(Path.of(args[0]), 1, Map.of())) {
            TestCluster.Node node = cluster.node(0);
            // Starts the tracking of recent changes.
            URI.create("http://" + node.clientEndpoint() + "/eureka/apps/delta")
                    .toURL()
                    .openStream()
                    .close();
            var discovery = DiscoveryGrpc.newFutureStub(node.channel());
            for (int done = AT_ONCE; done <= NAMES; done += AT_ONCE) {
                List<String> names = IntStream.range(done - AT_ONCE, done)
                        .mapToObj(i -> "job" + i)
                        .toList();
                Futures.allAsList(names.stream()
                                .map(name -> discovery.register(RegisterRequest.newBuilder()
                                        .setInstance(DiscoveryCalls.ephemeral(name, "h", "1", 15_000))
                                        .build()))
                                .toList())
                        .get();
                Futures.allAsList(names.stream()
                                .map(name -> discovery.deregister(DeregisterRequest.newBuilder()
                                        .setRef(DiscoveryCalls.ref(name, "h", "1"))
                                        .build()))
                                .toList())
                        .get();
                if (done % 20_000 == 0) {
                    System.gc();
                    System.out.println("names: " + done + ", live MiB: "
                            + ((Runtime.getRuntime().totalMemory()
                                            - Runtime.getRuntime().freeMemory())
                                    >> 20));
                }
            }
            TestCluster.await(
                    "the limit",
                    () -> node.discovery()
                                    .listServices(ListServicesRequest.getDefaultInstance())
                                    .getServicesCount()
                            == 1_000);
        }
        System.exit(0);
    }
}
