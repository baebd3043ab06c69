package dev.store.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.testing.EmbeddedStore;
import dev.store.testing.TestNamespace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** Tests the namespaces and clusters that the JUnit extension injects. */
@StoreTest
class StoreExtensionTest {
    private StoreClient fromSetUp;

    @BeforeAll
    static void writeIntoTheNamespaceOfTheClass(StoreClient client) {
        client.kv().put("key", "of the class").join();
    }

    @BeforeEach
    void setUp(StoreClient client) {
        fromSetUp = client;
    }

    @AfterEach
    void tearDown(StoreClient client) {
        assertThat(client).isSameAs(fromSetUp);
    }

    @RepeatedTest(3)
    void eachTestHasAnEmptyNamespace(StoreClient client, TestNamespace namespace) {
        assertThat(client).isSameAs(fromSetUp).isSameAs(namespace.client());
        assertThat(client.kv().get("key").join().utf8()).isEmpty();

        client.kv().put("key", namespace.name()).join();

        try (StoreClient own = StoreClient.connect(namespace.endpoints())) {
            assertThat(own.namespace(namespace.name()).kv().get("key").join().utf8())
                    .contains(namespace.name());
        }
    }

    @Nested
    class WithoutAnnotation {
        @Test
        void usesTheClusterOfTheEnclosingClass(EmbeddedStore store) {
            assertThat(store).isSameAs(EmbeddedStore.shared());
        }
    }

    @Nested
    @StoreTest(dedicated = true)
    class Dedicated {
        @RepeatedTest(2)
        void aStoppedNodeRunsAgainInTheNextTest(EmbeddedStore store, StoreClient client) {
            assertThat(client.kv().put("key", "value").join().revision()).isPositive();

            store.leader().stop();

            assertThat(store.nodes()).noneMatch(EmbeddedStore.Node::isRunning);
        }
    }
}
