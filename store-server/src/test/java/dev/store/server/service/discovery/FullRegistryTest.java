package dev.store.server.service.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests a member whose registry memory budget is exhausted. */
@Timeout(300)
@Tag("full")
@Isolated("its child process takes ports from the range of this JVM")
class FullRegistryTest {
    @TempDir
    Path directory;

    @Test
    void aMemberRefusesInstancesThatItHasNoMemoryForAndStartsAgain() throws IOException, InterruptedException {
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + FullRegistry.HEAP_MEBIBYTES + "m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Dtest.fork=" + Integer.getInteger("test.fork", 1),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        FullRegistry.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(program.waitFor()).as(output).isZero();
        assertThat(output).containsPattern("taken: \\d{3,}");
    }
}
