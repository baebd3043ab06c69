package dev.store.server.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests that {@code bench interfaces} times every route. */
class BenchmarkedRoutesTest {
    @Test
    void everyOperationIsInAScript() throws IOException {
        assertThat(Files.readAllLines(Path.of("../../../bench/src/main/resources/interfaces/eureka.txt")))
                .filteredOn(line -> line.matches("[A-Z]+ .*"))
                .map(line -> line.split("[ ?]", -1))
                .map(words ->
                        EurekaRoute.of(HttpMethod.valueOf(words[0]), words[1]).operation())
                .contains(EurekaRoute.Operation.values());
    }
}
