package dev.store.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link NativeLibrary}. */
class NativeLibraryTest {
    private static final FileTime BEFORE = FileTime.fromMillis(0);

    @TempDir
    Path directory;

    /** Uses a separate JVM, because the test JVM may already have loaded the library. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theLibraryIsLoadedFromItsDirectory() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Loading.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(said).isZero();
        assertThat(said).contains("loaded from " + directory.toRealPath()).doesNotContain("WARN");
    }

    static final class Loading {
        private Loading() {}

        public static void main(String[] directory) throws IOException {
            NativeLibrary.load(Path.of(directory[0]));
            Files.readAllLines(Path.of("/proc/self/maps")).stream()
                    .filter(line -> line.contains("rocksdbjni"))
                    .map(line -> "loaded from " + line.substring(line.indexOf('/')))
                    .distinct()
                    .forEach(System.out::println);
        }
    }

    @Test
    void anExtractedLibraryIsReused() throws IOException {
        Path library = NativeLibrary.unpack(directory.resolve("native"));
        Files.setLastModifiedTime(library, BEFORE);

        assertThat(NativeLibrary.unpack(directory.resolve("native"))).isEqualTo(library);

        assertThat(Files.getLastModifiedTime(library)).isEqualTo(BEFORE);
    }

    @Test
    void aDamagedLibraryIsExtractedAgain() throws IOException {
        Files.createFile(directory.resolve("left by another build"));
        Path library = NativeLibrary.unpack(directory);
        byte[] whole = Files.readAllBytes(library);
        byte[] damaged = whole.clone();
        damaged[damaged.length / 2]++;
        Files.write(library, damaged);

        NativeLibrary.unpack(directory);

        assertThat(Files.readAllBytes(library)).isEqualTo(whole);
        assertThat(directory).isDirectoryNotContaining(file -> !file.equals(library));
    }
}
