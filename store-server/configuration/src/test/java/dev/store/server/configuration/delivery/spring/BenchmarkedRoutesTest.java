package dev.store.server.configuration.delivery.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests that {@code bench interfaces} times every form of response. */
class BenchmarkedRoutesTest {
    @Test
    void everyFormIsInAScript() throws IOException {
        assertThat(Files.readAllLines(Path.of("../../bench/src/main/resources/interfaces/spring.txt")))
                .filteredOn(line -> line.startsWith("GET "))
                .extracting(line -> ConfigRequest.parse(line.substring("GET ".length()), false)
                        .form())
                .contains(ConfigRequest.ResponseFormat.values());
    }
}
