package dev.store.server.backup.restore;

import dev.store.api.files.InputFiles;
import dev.store.server.kernel.node.ExitCode;
import dev.store.server.kernel.node.StartFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/** Lets a restore read a snapshot from a pipe. A snapshot is a ZIP file, which cannot be read without seeking. */
final class PipedSnapshot {
    private static final int BUFFER_BYTES = 64 * 1024;

    private PipedSnapshot() {}

    /** Calls {@code reader} with the snapshot itself, or with a temporary owner-only copy if the snapshot is a pipe. */
    static <T> T asRegularFile(Path snapshot, Function<Path, T> reader) {
        if (!InputFiles.isPipe(snapshot)) {
            return reader.apply(snapshot);
        }
        try {
            Path copy = Files.createTempFile("store-snapshot-", ".store");
            try {
                copy(snapshot, copy);
                return reader.apply(copy);
            } finally {
                Files.deleteIfExists(copy);
            }
        } catch (IOException e) {
            throw new StartFailure(
                    ExitCode.FAILED,
                    snapshot + ": cannot be copied to " + System.getProperty("java.io.tmpdir") + ": " + e
                            + "; save the snapshot to a file and restore that",
                    e);
        }
    }

    private static void copy(Path pipe, Path target) throws IOException {
        try (InputStream in = Files.newInputStream(pipe);
                OutputStream out = Files.newOutputStream(target)) {
            // Without this check, an endless stream of something else would fill the disk.
            if (in.read() != 'P' || in.read() != 'K') {
                throw new StartFailure(
                        ExitCode.DATA_REFUSED,
                        pipe + ": not a snapshot (expected: the output of store snapshot save, uncompressed)");
            }
            out.write(new byte[] {'P', 'K'});
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, count);
            }
        }
    }
}
