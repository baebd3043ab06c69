package dev.store.server.etcd.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.released.ReleasedLists;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that the JSON gateway still serves every released path. */
class ReleasedRoutesTest {
    @Test
    void everyReleasedPathOfTheJsonGatewayIsStillServed() {
        List<String> served = EtcdPaths.METHODS.keySet().stream()
                .flatMap(path -> Stream.of("/v3" + path, "/v3beta" + path))
                .filter(path -> EtcdPaths.method(path) != null)
                .toList();

        assertThat(ReleasedLists.missing("routes.txt", served)).isEmpty();
    }
}
