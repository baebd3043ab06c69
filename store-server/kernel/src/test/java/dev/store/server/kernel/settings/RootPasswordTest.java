package dev.store.server.kernel.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.server.testing.TestProduct;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the setting {@code access.root-password-file}. {@code ChartIT} starts a cluster with it. */
class RootPasswordTest {
    @TempDir
    Path directory;

    @Test
    void byteOrderMarkAndLineBreakAreNotPartOfThePassword() throws IOException {
        for (String content : List.of("correct horse ", "correct horse \n", "\uFEFFcorrect horse \r\n")) {
            AccessSettings settings = load(write(content), "require");

            assertThat(settings.rootPassword()).contains(new RootPassword("correct horse "));
            assertThat(settings.toString()).doesNotContain("horse");
        }
    }

    @Test
    void unusableFilesAreRefusedWithoutShowingTheirContent() throws IOException {
        for (String content : List.of("", "horse\n", "correct\nhorse\n", "horse".repeat(1_000))) {
            Path file = write(content);

            assertThatThrownBy(() -> load(file, "require"))
                    .hasMessageContaining("8 to 1024 bytes")
                    .hasMessageNotContaining("horse");
        }
        assertThatThrownBy(() -> load(directory.resolve("missing"), "require")).hasMessageContaining("cannot be read");
    }

    @Test
    void plaintextConnectionsMustBeRefused() throws IOException {
        Path file = write("correct horse");

        assertThatThrownBy(() -> load(file, "prefer")).hasMessageContaining("tls.mode: require");
    }

    private Path write(String content) throws IOException {
        return Files.writeString(directory.resolve("password"), content);
    }

    private static AccessSettings load(Path file, String tlsMode) {
        Map<String, String> flags = Map.of(
                "access.root-password-file", file.toString(),
                "tls.mode", tlsMode,
                "tls.certificate", "n1.pem",
                "tls.key", "n1-key.pem",
                "tls.authorities", "ca.pem");
        return TestProduct.settings(flags).access();
    }
}
