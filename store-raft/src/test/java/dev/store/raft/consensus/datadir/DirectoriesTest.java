package dev.store.raft.consensus.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Directories}. */
class DirectoriesTest {
    @Test
    void onlyDirectoriesAndFilesWithoutAnotherHardLinkAreSynced(@TempDir Path directory) throws IOException {
        Path table = Files.writeString(
                Files.createDirectories(directory.resolve("db")).resolve("1.sst"), "rows");
        Path snapshot = Files.createDirectories(directory.resolve("snapshot/inner"));
        Files.createLink(snapshot.resolve("1.sst"), table);
        Path manifest = Files.writeString(snapshot.resolve("MANIFEST"), "1.sst");

        assertThat(Directories.unsynced(directory.resolve("snapshot")))
                .containsExactlyInAnyOrder(directory.resolve("snapshot"), snapshot, manifest);
    }
}
