package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.released.ReleasedLists;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that the Consul adapter still serves every released route. */
class ReleasedConsulRoutesTest {
    @Test
    void everyReleasedPathKeepsItsMethods() {
        List<String> served = new ArrayList<>();
        ConsulModule.routes(namespace -> CompletableFuture.completedFuture(null))
                .routes()
                .forEach((path, route) -> route.methods().forEach(method -> served.add(method + " /v1/" + path)));

        assertThat(ReleasedLists.missing("routes-consul.txt", served)).isEmpty();
    }
}
