package dev.store.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.client.StoreClient;
import dev.store.testing.EmbeddedStore;
import org.junit.jupiter.api.Test;

// An example of docs/guides/testing.md.
@StoreTest(nodes = 3)
class FailoverTest {
    @Test
    void survivesTheLossOfTheLeader(EmbeddedStore store, StoreClient client) {
        client.kv().put("greeting", "hello").join();

        EmbeddedStore.Node leader = store.leader();
        leader.stop();

        assertThat(client.kv().get("greeting").join().utf8()).contains("hello");
        assertThat(store.leader()).isNotEqualTo(leader);
        leader.start();
    }
}
