package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading a token from a file. */
class TokenFileTest {
    /** Opening a named pipe again would block until another writer comes. */
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aPipeIsReadOnlyOnce(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("token");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        new ProcessBuilder("sh", "-c", "echo piped > \"$0\"", pipe.toString()).start();

        TokenFile token = new TokenFile(pipe, System::nanoTime);

        assertThat(token.canReplace("piped")).isFalse();
        assertThat(token.canReplace("another")).isTrue();
    }
}
