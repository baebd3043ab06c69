package dev.store.raft.consensus.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link Quarantine}. */
class QuarantineTest {
    @TempDir
    Path directory;

    @Test
    void theNewestAreKeptAndNothingElseIsTouched() throws IOException {
        Path log = write("log_inprogress_5", 0);
        Path closed = write("log_0-4", 0);
        Path oldest = write(Quarantine.cut(log, 77).getFileName().toString(), 1);
        Path old = write(Quarantine.covered(log, 9).getFileName().toString(), 2);
        Path kept = write(Quarantine.cut(log, 78).getFileName().toString(), 3);
        for (int i = 1; i < Quarantine.KEPT; i++) {
            write(Quarantine.cut(log, 100 + i).getFileName().toString(), 3 + i);
        }

        Quarantine.deleteOld(directory);

        assertThat(oldest).doesNotExist();
        assertThat(old).doesNotExist();
        assertThat(kept).exists();
        assertThat(log).exists();
        assertThat(closed).exists();
        assertThat(Directories.list(directory)).hasSize(Quarantine.KEPT + 2);
    }

    @Test
    void aMissingDirectoryIsIgnored() throws IOException {
        Quarantine.deleteOld(directory.resolve("current"));

        assertThat(directory.resolve("current")).doesNotExist();
    }

    private Path write(String name, long seconds) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "content");
        Files.setLastModifiedTime(file, FileTime.fromMillis(seconds * 1_000));
        return file;
    }
}
