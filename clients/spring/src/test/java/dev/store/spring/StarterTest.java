package dev.store.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.configuration.ConfigFormat;
import dev.store.api.configuration.Draft;
import dev.store.api.discovery.ServiceQuery;
import dev.store.api.discovery.ServiceState;
import dev.store.testing.EmbeddedStore;
import dev.store.testing.TestNamespace;
import dev.store.testing.junit.StoreTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the starter against an embedded cluster whose leader stops. */
@Timeout(600)
@StoreTest(nodes = 3)
class StarterTest extends NodeLossScenario {
    private EmbeddedStore cluster;
    private TestNamespace namespace;

    @BeforeEach
    void connect(EmbeddedStore cluster, TestNamespace namespace) {
        this.cluster = cluster;
        this.namespace = namespace;
    }

    @Test
    void anApplicationIsConfiguredFoundAndKeptUpToDateWhileTheLeaderStops() throws Exception {
        run(namespace.endpoints(), namespace.name());

        ServiceState payments = namespace
                .client()
                .services()
                .resolve(ServiceQuery.of("payments").every().linearizable())
                .join();
        assertThat(payments.known()).isTrue();
        assertThat(payments.instances()).isEmpty();
    }

    @Override
    void publish(String entry, String content) {
        ConfigFormat format = entry.endsWith(".yml") ? ConfigFormat.YAML : ConfigFormat.PROPERTIES;
        namespace.client().config().publish(Draft.of(entry, content).as(format)).join();
    }

    @Override
    void loseNode() {
        cluster.leader().stop();
    }
}
