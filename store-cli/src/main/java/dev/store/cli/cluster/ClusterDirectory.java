package dev.store.cli.cluster;

import dev.store.api.files.FileAccess;
import dev.store.api.text.VariableText;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Locates, creates, locks and deletes the directory of a local cluster. */
final class ClusterDirectory {
    private static final long USABLE_BYTES_MIN = 64L * 1024 * 1024;

    private ClusterDirectory() {}

    /**
     * Returns the directory from {@code --dir}, else from STORE_LOCAL_DIR, else the default in the user's data
     * directory.
     */
    static Path of(@Nullable Path option, Map<String, String> environment) {
        if (option != null) {
            return option.toAbsolutePath().normalize();
        }
        String variable = VariableText.get(environment, "STORE_LOCAL_DIR");
        if (variable != null) {
            return Path.of(variable).toAbsolutePath().normalize();
        }
        String data = environment.getOrDefault("XDG_DATA_HOME", "");
        Path base = data.isBlank()
                ? Path.of(environment.getOrDefault("HOME", System.getProperty("user.home", ".")), ".local", "share")
                : Path.of(data);
        return base.resolve("store").resolve("cluster").toAbsolutePath().normalize();
    }

    /** Creates a directory that only its owner can enter. An existing directory keeps its mode. */
    static void createPrivate(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
    }

    /** Creates the directory if necessary, and checks that it is writable and has enough free space. */
    static void requireUsable(Path directory) {
        try {
            createPrivate(directory);
            Path probe = Files.createTempFile(directory, "probe", "");
            Files.writeString(probe, "write test");
            Files.delete(probe);
        } catch (IOException e) {
            throw unusable(directory, e);
        }
        long usable = directory.toFile().getUsableSpace();
        if (usable < USABLE_BYTES_MIN) {
            throw new LocalFailure(
                    "FOLDER_UNUSABLE",
                    directory + ": " + (usable >> 20) + " MiB are free (expected: at least " + (USABLE_BYTES_MIN >> 20)
                            + " MiB)",
                    "Free some disk space, or choose another directory with --dir.",
                    ExitCode.FAILED);
        }
    }

    static LocalFailure unusable(Path directory, IOException e) {
        String why = String.valueOf(e.getMessage());
        String hint = "Make it writable, or choose another directory with --dir.";
        if (e instanceof AccessDeniedException denied) {
            why = FileAccess.denial(Path.of(denied.getFile()));
            hint = "Run the command as the owner, change the owner with chown -R, or choose another directory"
                    + " with --dir.";
        } else if (e instanceof FileSystemException system && system.getReason() != null) {
            why = system.getFile() + ": " + system.getReason();
        }
        return new LocalFailure(
                "FOLDER_UNUSABLE", "cannot use the directory " + directory + ": " + why, hint, ExitCode.FAILED);
    }

    /** Locks the directory, so that two commands cannot change the same cluster concurrently. */
    static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            FileLock lock = channel.tryLock();
            if (lock != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // Treat this like a lock that another process holds.
            channel.close();
        }
        channel.close();
        throw new LocalFailure(
                "BUSY",
                "another command is changing the cluster in " + directory,
                "Wait until it has finished.",
                ExitCode.CONFLICT);
    }

    /** Deletes a directory recursively. Symbolic links are deleted, not followed. */
    static void delete(Path dir) throws IOException {
        if (!Files.exists(dir)) {
            return;
        }
        Files.walkFileTree(dir, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException e) throws IOException {
                if (e != null) {
                    throw e;
                }
                Files.delete(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
