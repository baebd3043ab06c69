package dev.store.server.kernel.node;

import dev.store.api.files.FileAccess;
import dev.store.raft.consensus.datadir.PrivateDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Checks that the data directory is writable before anything is opened in it. */
public final class DataDirectoryCheck {
    /** The space for one log segment and one write buffer of the database. */
    static final long MIN_FREE_BYTES = 128L << 20;

    private DataDirectoryCheck() {}

    /**
     * Creates the directory if necessary, then writes and syncs a test file in it.
     *
     * @throws StartFailure if that fails
     */
    public static void check(Path directory) {
        try {
            PrivateDirectory.prepare(directory);
        } catch (FileAlreadyExistsException e) {
            throw failure(directory, "is a file (expected: a directory)", e);
        } catch (AccessDeniedException e) {
            throw denied(directory, directory);
        } catch (IOException e) {
            throw failure(directory, "cannot be created: " + reason(e) + " (expected: a writable directory)", e);
        }
        Path probe = directory.resolve("writable.probe");
        try {
            long free = Files.getFileStore(directory).getUsableSpace();
            if (free < MIN_FREE_BYTES) {
                throw failure(
                        directory,
                        "has " + (free >> 20) + " MiB free (expected: at least " + (MIN_FREE_BYTES >> 20) + " MiB)",
                        null);
            }
            try (FileChannel file = FileChannel.open(probe, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(4_096));
                file.force(true);
            }
            Files.deleteIfExists(probe);
            DataPermissions.check(directory);
        } catch (AccessDeniedException e) {
            throw denied(directory, Path.of(e.getFile()));
        } catch (IOException e) {
            throw failure(directory, "cannot be written: " + reason(e) + " (expected: a writable directory)", e);
        }
    }

    private static StartFailure denied(Path directory, Path file) {
        String user = FileAccess.user();
        Path absolute = directory.toAbsolutePath().normalize();
        String remedy = Files.exists(directory)
                ? "Start the node as the owner of its data, or run as root: chown -R " + user + " " + absolute + "/"
                : "Choose another node.data, or run as root: install -d -m 700 -o " + user + " " + absolute;
        return failure(directory, "cannot be used: " + FileAccess.denial(file) + ". " + remedy, null);
    }

    private static String reason(IOException e) {
        return e.getClass().getSimpleName() + ": " + e.getMessage();
    }

    private static StartFailure failure(
            Path directory, String what, java.lang.@org.jspecify.annotations.Nullable Throwable cause) {
        String message = "node.data: " + directory.toAbsolutePath() + " " + what;
        return cause == null
                ? new StartFailure(ExitCode.DATA_UNWRITABLE, message)
                : new StartFailure(ExitCode.DATA_UNWRITABLE, message, cause);
    }
}
