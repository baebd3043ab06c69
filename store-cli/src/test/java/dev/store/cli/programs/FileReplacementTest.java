package dev.store.cli.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the replacement of a file, and the commands that check and reload it. */
class FileReplacementTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private static void replace(Path path, boolean secret) throws IOException {
        TargetFile file = TargetFile.at(path);
        file.writeCandidate(new byte[] {'x'}, secret);
        file.replaceWithCandidate();
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void aFileThatIsOpenToAllIsClosedBeforeItGetsASecret() throws IOException {
        Path path = Files.createFile(directory.resolve("app.yaml"));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
        replace(path, false);
        assertThat(mode(path)).isEqualTo("rw-r--r--");

        TargetFile file = TargetFile.at(path);
        file.writeCandidate(new byte[] {'x'}, true);
        assertThat(mode(file.candidate())).isEqualTo("rw-------");
        file.replaceWithCandidate();
        assertThat(file.isOpenToAll()).isFalse();
    }

    @Test
    void aLinkAndTheModeOfItsTargetAreKept() throws IOException {
        Path target = directory.resolve("target");
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("target"));
        replace(link, true);
        assertThat(mode(target)).isEqualTo("rw-------");

        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("r-xrw----"));
        replace(link, true);

        assertThat(link).isSymbolicLink().hasContent("x");
        assertThat(mode(target)).isEqualTo("r-xrw----");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("link", "target");
    }

    @Test
    void onlyRegularFilesAreReplaced() throws IOException {
        Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));

        assertThatThrownBy(() -> TargetFile.at(directory)).hasMessageContaining("not a regular file");
        assertThatThrownBy(() -> TargetFile.at(loop)).hasMessageContaining("loop");
        assertThatThrownBy(() -> TargetFile.at(directory.resolve("a/b"))).hasMessageContaining("does not exist");
    }

    @Test
    void onlyCandidatesOfDeadProcessesAreDeleted() throws IOException {
        TargetFile file = TargetFile.at(directory.resolve("f"));
        Path dead = Files.createFile(directory.resolve(".store-99999999-f"));
        Files.createFile(file.candidate());

        file.deleteLeftovers();

        assertThat(dead).doesNotExist();
        assertThat(file.candidate()).exists();
    }

    @Test
    void aCheckGetsThePathAsDataAndItsOutputIsKept() throws IOException {
        Path file = Files.writeString(directory.resolve("a b;$(c)"), "content");

        assertThatThrownBy(() -> new ShellCommand("check", "cat; cat \"$STORE_FILE\" >&2; exit 3", LONG).check(file))
                .hasMessage("the check exited with code 3: content");
    }

    @Test
    void aCommandThatHangsIsKilled() {
        assertThatThrownBy(() -> new ShellCommand("reload", "sleep 600", Duration.ofMillis(50)).reload(directory))
                .hasMessage("the reload did not finish within 50 ms");
    }
}
