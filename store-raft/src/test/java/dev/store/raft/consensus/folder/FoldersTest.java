package dev.store.raft.consensus.folder;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Folders}. */
class FoldersTest {
    @Test
    void onlyFilesWithoutAnotherNameAreForcedWithTheirFolders(@TempDir Path folder) throws IOException {
        Path table =
                Files.writeString(Files.createDirectories(folder.resolve("db")).resolve("1.sst"), "rows");
        Path snapshot = Files.createDirectories(folder.resolve("snapshot/inner"));
        Files.createLink(snapshot.resolve("1.sst"), table);
        Path manifest = Files.writeString(snapshot.resolve("MANIFEST"), "1.sst");

        assertThat(Folders.unforced(folder.resolve("snapshot")))
                .containsExactlyInAnyOrder(folder.resolve("snapshot"), snapshot, manifest);
    }
}
