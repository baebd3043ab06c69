package dev.store.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that {@code bench interfaces} times every operation, or says why it does not. */
class BenchmarkedOperationsTest {
    @Test
    void everyOperationIsNamed() throws IOException {
        String scripts = Files.readString(Path.of("../../../bench/src/main/resources/interfaces/zookeeper.txt"));

        assertThat(scripts.split("\\W+"))
                .containsAll(Stream.of(OpCode.values())
                        .filter(code -> code != OpCode.UNKNOWN)
                        .map(OpCode::name)
                        .toList());
    }
}
