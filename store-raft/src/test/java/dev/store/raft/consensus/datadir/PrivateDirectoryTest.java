package dev.store.raft.consensus.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link PrivateDirectory}. */
class PrivateDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void newDirectoryIsForItsOwnerOnly() throws IOException {
        Path data = directory.resolve("a/data");

        PrivateDirectory.prepare(data);

        assertThat(mode(data)).isEqualTo("rwx------");
        assertThat(PrivateDirectory.exposure(data)).isEmpty();
    }

    @Test
    void newVolumeIsRestricted() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createDirectory(directory.resolve("lost+found"));

        PrivateDirectory.prepare(directory);

        assertThat(mode(directory)).isEqualTo("rwx------");
    }

    @Test
    void directoryWithDataKeepsItsModeAndGetsAWarning() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
        Files.createFile(directory.resolve("IDENTITY"));

        PrivateDirectory.prepare(directory);

        assertThat(mode(directory)).isEqualTo("rwxr-x---");
        assertThat(PrivateDirectory.exposure(directory).orElseThrow()).contains("rwxr-x---", "chmod 700 " + directory);
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
