package dev.store.e2e.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Distribution;
import dev.store.harness.ExternalCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the launcher's training run, which creates the class archive (AOT cache), does not touch the
 * user's data, although it runs in the environment of the user's node.
 */
@Timeout(600)
class TrainingIT {
    @Test
    void trainingDoesNotOpenTheDataDirectoryThatTheEnvironmentNames(@TempDir Path directory) {
        Path data = directory.resolve("data");
        List<String> java = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                Distribution.find().layout().resolve("lib/server") + "/*");

        try (ExternalCommand training =
                new ExternalCommand(java, directory, Map.of("STORE_NODE_DATA", data.toString()))) {
            assertThat(training.run(
                                    "dev.store.server.node.training.Training",
                                    directory.resolve("training").toString())
                            .output())
                    .contains("trained");
        }

        assertThat(data).doesNotExist();
    }
}
