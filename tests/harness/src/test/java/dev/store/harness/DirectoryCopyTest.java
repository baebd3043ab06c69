package dev.store.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a copy of a directory is complete and independent, and preserves hard links. */
class DirectoryCopyTest {
    @Test
    void aCopyHasAllFilesAndIsIndependentOfTheOriginal(@TempDir Path directory) throws IOException {
        Path source = Files.createDirectories(directory.resolve("source"));
        Files.createDirectories(source.resolve("empty"));
        Files.writeString(Files.createDirectories(source.resolve("a/b")).resolve("file"), "before");
        Path target = directory.resolve("new/target");

        DirectoryCopy.copy(source, target);
        Files.writeString(source.resolve("a/b/file"), "after");

        assertThat(target.resolve("a/b/file")).hasContent("before");
        assertThat(target.resolve("empty")).isEmptyDirectory();
    }

    @Test
    void hardLinksArePreserved(@TempDir Path directory) throws IOException {
        Path source = Files.createDirectories(directory.resolve("source/db"));
        Files.writeString(source.resolve("table"), "rows");
        Path snapshot = Files.createDirectories(directory.resolve("source/snapshots"));
        Files.createLink(snapshot.resolve("table"), source.resolve("table"));
        Path target = directory.resolve("target");

        DirectoryCopy.copy(directory.resolve("source"), target);

        assertThat(target.resolve("snapshots/table")).hasContent("rows");
        assertThat(Files.isSameFile(target.resolve("db/table"), target.resolve("snapshots/table")))
                .isTrue();
        assertThat(Files.isSameFile(target.resolve("db/table"), source.resolve("table")))
                .isFalse();
    }
}
