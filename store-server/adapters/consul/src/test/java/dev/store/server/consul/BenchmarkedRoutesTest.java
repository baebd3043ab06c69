package dev.store.server.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import dev.store.server.consul.request.ConsulRoutes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that {@code bench interfaces} times every route. */
class BenchmarkedRoutesTest {
    @Test
    void everyRouteIsInAScript() throws IOException {
        ConsulRoutes routes = ConsulModule.routes(_ -> CompletableFuture.completedFuture(null));
        Set<ConsulRoutes.Route> timed =
                Files.readAllLines(Path.of("../../../bench/src/main/resources/interfaces/consul.txt")).stream()
                        .filter(line -> line.matches("[A-Z]+ .*"))
                        .map(line -> Objects.requireNonNull(routes.find(line.split("[ ?]", -1)[1]), line)
                                .route())
                        .collect(Collectors.toSet());
        // Store refuses events, and Consul only redirects "kv" to "kv/".
        assertThat(Maps.filterValues(routes.routes(), route -> !timed.contains(route)))
                .containsOnlyKeys("event/fire/", "kv");
    }
}
