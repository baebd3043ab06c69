package dev.store.raft.consensus.folder;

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
    Path folder;

    @Test
    void newDirectoryIsForItsOwnerOnly() throws IOException {
        Path data = folder.resolve("a/data");

        PrivateDirectory.prepare(data);

        assertThat(mode(data)).isEqualTo("rwx------");
        assertThat(PrivateDirectory.exposure(data)).isEmpty();
    }

    @Test
    void newVolumeIsRestricted() throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createDirectory(folder.resolve("lost+found"));

        PrivateDirectory.prepare(folder);

        assertThat(mode(folder)).isEqualTo("rwx------");
    }

    @Test
    void directoryWithDataKeepsItsModeAndGetsAWarning() throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-x---"));
        Files.createFile(folder.resolve("IDENTITY"));

        PrivateDirectory.prepare(folder);

        assertThat(mode(folder)).isEqualTo("rwxr-x---");
        assertThat(PrivateDirectory.exposure(folder).orElseThrow()).contains("rwxr-x---", "chmod 700 " + folder);
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
