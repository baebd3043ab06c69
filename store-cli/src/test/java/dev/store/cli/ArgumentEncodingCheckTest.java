package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rejection of arguments that are not valid UTF-8. */
class ArgumentEncodingCheckTest {
    @TempDir
    Path directory;

    private Path typed(byte[] bytes) throws IOException {
        return Files.write(directory.resolve("cmdline"), bytes);
    }

    @Test
    void invalidUtf8IsRejectedWithItsPosition() throws IOException {
        Path latin1 = typed("store\0put\0loc/é\0".getBytes(StandardCharsets.ISO_8859_1));

        assertThat(ArgumentEncodingCheck.findError(new String[] {"put", "loc/\uFFFD", "1"}, latin1))
                .contains("argument 2, character 5")
                .contains("not UTF-8");
        assertThat(ArgumentEncodingCheck.findError(new String[] {"put", "loc/é", "1"}, latin1))
                .isNull();
    }

    @Test
    void theReplacementCharacterItselfMayBeTyped() throws IOException {
        Path utf8 = typed("store\0put\0\uFFFD\0".getBytes(StandardCharsets.UTF_8));

        assertThat(ArgumentEncodingCheck.findError(new String[] {"put", "\uFFFD"}, utf8))
                .isNull();
        assertThat(ArgumentEncodingCheck.findError(new String[] {"put", "\uFFFD"}, directory.resolve("none")))
                .isNotNull();
    }
}
