package dev.store.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the launcher's path appears in suggested commands. */
class LauncherTest {
    @Test
    void suggestedCommandsCanBeCopiedAsPrinted(@TempDir Path directory) throws IOException {
        Path store = Files.createDirectories(directory.resolve("bin")).resolve("store");
        Files.createFile(store);
        Map<String, String> environment = Map.of("STORE_LAUNCHER", store.toString(), "PATH", "/nowhere:");

        assertThat(Launcher.invocation(environment, directory)).isEqualTo("bin/store");
        assertThat(Launcher.invocation(environment, Path.of("/elsewhere"))).isEqualTo(store.toString());
        assertThat(Launcher.invocation(
                        Map.of("STORE_LAUNCHER", store.toString(), "PATH", "/nowhere:" + store.getParent()), directory))
                .isEqualTo("store");
    }
}
