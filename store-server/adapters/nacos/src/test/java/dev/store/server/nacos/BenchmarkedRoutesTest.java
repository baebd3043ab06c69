package dev.store.server.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that {@code bench interfaces} times every route. */
class BenchmarkedRoutesTest {
    private static Stream<String[]> steps(String script) throws IOException {
        return Files.readAllLines(Path.of("../../../bench/src/main/resources/interfaces/" + script + ".txt")).stream()
                .filter(line -> line.matches("[A-Z]+ .*"))
                .map(line -> line.split("[ ?]", -1));
    }

    @Test
    void everyRouteIsInAScript() throws IOException {
        assertThat(steps("nacos").map(words -> HttpRoute.of(words[0], words[1])))
                .contains(HttpRoute.values());
    }

    @Test
    void everyGrpcRequestIsInAScript() throws IOException {
        assertThat(steps("nacos-grpc").map(words -> words[1] + "Request")).containsAll(RpcRequests.ROUTES.keySet());
    }
}
