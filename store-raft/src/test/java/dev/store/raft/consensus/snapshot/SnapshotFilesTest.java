package dev.store.raft.consensus.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link SnapshotFiles}. */
class SnapshotFilesTest {
    private static final Path OTHER_FILE_SYSTEM = Path.of("/dev/shm");

    @TempDir
    Path directory;

    @Test
    @Tag("full")
    void tablesAreCopiedWhereTheyCannotBeLinked() throws IOException {
        Files.writeString(directory.resolve("000001.sst"), "table");
        Path target = Files.createTempDirectory(OTHER_FILE_SYSTEM, "store-test");
        try {
            SnapshotFiles.copyState(directory, target);

            assertThat(target.resolve("000001.sst")).hasContent("table");
        } finally {
            Directories.delete(target);
        }
    }
}
