package dev.store.api.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the explanations of denied file access. */
class FileAccessTest {
    @TempDir
    Path directory;

    @Test
    void aDeniedReadNamesTheUserTheOwnerAndTheRemedy() throws IOException {
        Path file = Files.createFile(directory.resolve("store.yaml"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

        assertThat(FileAccess.readFailure(new AccessDeniedException(file.toString())))
                .startsWith("permission denied for user " + FileAccess.user() + ": " + file + " belongs to "
                        + Files.getOwner(file).getName() + ":")
                .contains("with mode rw-r-----", "chown or chmod");
    }

    @Test
    void aPathThatCannotBeSeenIsExplainedByItsParent() {
        assertThat(FileAccess.denial(directory.resolve("a/b"))).contains(": " + directory + " belongs to ");
    }
}
