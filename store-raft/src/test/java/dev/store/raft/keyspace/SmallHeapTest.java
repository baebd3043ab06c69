package dev.store.raft.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.keyspace.apply.SmallHeap;
import dev.store.raft.v1.Command;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link SmallHeap} in a JVM with a small heap. */
@Tag("full")
class SmallHeapTest {
    @TempDir
    Path directory;

    /** A new kind of command fails this test until its limits are covered. */
    @Test
    void everyKindOfCommandIsAppliedAtItsLimits() throws IOException, InterruptedException {
        List<String> kinds = Stream.of(Command.KindCase.values())
                .filter(kind -> kind != Command.KindCase.KIND_NOT_SET)
                .map(Enum::name)
                .toList();
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + SmallHeap.HEAP_MEBIBYTES + "m",
                "-XX:+UseSerialGC",
                // Huge pages save CPU time where they exist.
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UseTransparentHugePages",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                SmallHeap.class.getName(),
                directory.toString()));
        line.addAll(kinds);

        Process program = new ProcessBuilder(line).redirectErrorStream(true).start();
        String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(program.waitFor()).as(output).isZero();
        assertThat(output.lines()).containsAll(kinds);
    }
}
