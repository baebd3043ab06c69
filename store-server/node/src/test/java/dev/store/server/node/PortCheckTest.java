package dev.store.server.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.testing.TestCluster;
import java.net.ConnectException;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the check of a node's addresses at start-up. */
class PortCheckTest {
    @Test
    void aScriptThatWaitsForThePortCannotConnectToTheCheck() {
        Endpoint endpoint = new Endpoint("127.0.0.1", TestCluster.freePort());
        CompletableFuture<Void> script = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 2_000; i++) {
                assertThatThrownBy(() -> new Socket(endpoint.host(), endpoint.port()).close())
                        .isInstanceOf(ConnectException.class);
            }
        });

        while (!script.isDone()) {
            PortCheck.check("client.listen", endpoint);
        }
        script.join();
    }
}
