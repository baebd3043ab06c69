package dev.store.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cleanup of abandoned work directories. */
class WorkDirectoryTest {
    @Test
    void onlyTheDirectoryOfAKilledJvmIsDeleted(@TempDir Path parent) throws IOException {
        Path abandoned = Files.createDirectories(parent.resolve("store-testing-0-1"));
        Files.createFile(abandoned.resolve("owner.lock"));
        Path unrelated = Files.createDirectories(parent.resolve("store-testing-notes"));
        Path linked = Files.createDirectories(parent.resolve("linked"));
        Files.createFile(linked.resolve("owner.lock"));
        Files.createSymbolicLink(abandoned.resolve("link"), linked);

        try (WorkDirectory first = WorkDirectory.create(parent);
                WorkDirectory second = WorkDirectory.create(parent)) {
            assertThat(parent.toFile().listFiles())
                    .containsExactlyInAnyOrder(
                            first.path().toFile(), second.path().toFile(), unrelated.toFile(), linked.toFile());
            assertThat(linked.resolve("owner.lock")).exists();
        }

        assertThat(parent.toFile().listFiles()).containsExactlyInAnyOrder(unrelated.toFile(), linked.toFile());
    }
}
