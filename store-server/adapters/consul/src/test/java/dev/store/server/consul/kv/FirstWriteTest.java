package dev.store.server.consul.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.ConsulClient;
import dev.store.server.testing.ConsulClient.Response;
import dev.store.server.testing.OneNode;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Needs a node that has never been written to, so it has only one test. */
class FirstWriteTest extends OneNode {

    @Test
    void theFirstWriteOfAClusterWakesABlockingQuery() {
        ConsulClient consul = new ConsulClient(node().server().clientPort());
        assertThat(node().revision()).isZero();
        long index = consul.get("kv/first").index();
        CompletableFuture<Response> waiter = consul.getAsync("kv/first?raw&wait=5m&index=" + index);

        consul.put("kv/first", "value");

        assertThat(waiter.join().body()).isEqualTo("value");
        assertThat(waiter.join().index()).isGreaterThan(index);
    }
}
