package dev.store.api.files;

import dev.store.api.Internal;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/** Deletes the temporary files of processes that exited in the middle of a write. */
@Internal
public final class AbandonedFiles {
    /** A younger file may belong to a running process that shares the directory. */
    private static final Duration MIN_AGE = Duration.ofDays(1);

    private AbandonedFiles() {}

    /** Deletes the old files of a directory whose whole name matches. Failures are ignored. */
    public static void delete(Path directory, Pattern name) {
        long beforeMs = System.currentTimeMillis() - MIN_AGE.toMillis();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (name.matcher(file.getFileName().toString()).matches()
                        && Files.getLastModifiedTime(file).toMillis() < beforeMs) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // The files only take space, and the next start tries again.
        }
    }
}
