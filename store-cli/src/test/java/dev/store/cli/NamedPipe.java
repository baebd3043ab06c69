package dev.store.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Named pipes for tests. Like a shell's {@code <(...)}, they cannot seek and deliver their content once. */
public final class NamedPipe {
    private NamedPipe() {}

    public static Path create(Path path) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("mkfifo", path.toString()).start().waitFor())
                .isZero();
        return path;
    }

    /** Creates a pipe that delivers the content to its first reader, and returns its path. */
    public static String delivering(Path path, String content) throws IOException, InterruptedException {
        create(path);
        Thread writer = new Thread(() -> {
            try {
                Files.writeString(path, content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        writer.setDaemon(true);
        writer.start();
        return path.toString();
    }
}
