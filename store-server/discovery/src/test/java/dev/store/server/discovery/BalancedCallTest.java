package dev.store.server.discovery;

import static dev.store.server.testing.DiscoveryCalls.persistent;
import static dev.store.server.testing.DiscoveryCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.client.StoreClient;
import dev.store.api.discovery.BalancerOptions;
import dev.store.api.discovery.ServiceBalancer;
import dev.store.api.discovery.ServiceInstance;
import dev.store.server.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests calls that are made through the Java client's load balancer. The balancer sees their outcome, and ejects an
 * instance whose calls fail.
 */
@Timeout(60)
@Tag("slow")
class BalancedCallTest {
    @TempDir
    Path directory;

    @Test
    void instanceWhoseCallsThrowIsEjected() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of());
                StoreClient store = cluster.node(0).connect()) {
            register(cluster.node(0), persistent("s", "h", "1"));
            register(cluster.node(0), persistent("s", "h", "2"));
            try (ServiceBalancer balancer = store.services().balancer("s", BalancerOptions.DEFAULT)) {
                TestCluster.await(
                        "both",
                        () -> balancer.state() != null
                                && balancer.state().instances().size() == 2);
                for (int failures = 0; failures < 5; ) {
                    try {
                        balancer.call(BalancedCallTest::respond);
                    } catch (IOException e) {
                        failures++;
                    }
                }

                for (int i = 0; i < 20; i++) {
                    assertThat(balancer.call(BalancedCallTest::respond)).isEqualTo("2");
                }
            }
            try (ServiceBalancer emptyBalancer = store.services().balancer("none", BalancerOptions.DEFAULT)) {
                assertThatThrownBy(() -> emptyBalancer.call(BalancedCallTest::respond))
                        .hasMessageContaining("none");
            }
        }
    }

    private static String respond(ServiceInstance instance) throws IOException {
        if (instance.id().equals("1")) {
            throw new IOException("refused");
        }
        return instance.id();
    }
}
