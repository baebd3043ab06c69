package dev.store.server.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading a snapshot from a pipe. */
@Timeout(60)
class PipedSnapshotTest {
    @Test
    void aPipeIsReadThroughATemporaryFile(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        new ProcessBuilder("sh", "-c", "printf PK-content > \"$0\"", pipe.toString()).start();

        Path copy = PipedSnapshot.asRegularFile(pipe, file -> {
            assertThat(file).isRegularFile().hasContent("PK-content");
            return file;
        });

        assertThat(copy).doesNotExist();
    }

    @Test
    void anEndlessStreamOfSomethingElseIsRefused() {
        assertThatThrownBy(() -> PipedSnapshot.asRegularFile(Path.of("/dev/zero"), file -> file))
                .hasMessageContaining("not a snapshot");
    }
}
