package dev.store.server.backup;

import dev.store.api.files.FileAccess;
import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** A {@link Target} in a file system. It never creates its root, which may be on a volume that is not mounted. */
record DirectoryTarget(Path root) implements Target {

    /** The file system may also hold a member's data, whose writes are refused well below this much free space. */
    private static final long RESERVE_BYTES = 1L << 30;

    @Override
    public void put(String path, byte[] content) throws IOException {
        Path file = resolve(path);
        long free = root.toFile().getUsableSpace();
        if (free < RESERVE_BYTES) {
            throw new IOException(root + " has " + (free >> 20) + " MiB free (expected: at least "
                    + (RESERVE_BYTES >> 20) + " MiB); add space, or shorten backup.retention");
        }
        Path directory = Objects.requireNonNull(file.getParent());
        create(directory);
        // A deposed leader and its successor may write the same object.
        Path partial = Files.createTempFile(directory, Catalog.PARTIAL + System.currentTimeMillis() + "-", "");
        try {
            Files.write(partial, content);
            Directories.syncOne(partial);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
            Directories.syncOne(directory);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private void create(Path directory) throws IOException {
        if (!directory.equals(root) && !Files.isDirectory(directory)) {
            Path parent = Objects.requireNonNull(directory.getParent());
            create(parent);
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Directories.syncOne(parent);
        }
    }

    @Override
    public byte @Nullable [] get(String path) throws IOException {
        Path file = resolve(path);
        try {
            if (Files.size(file) > MAX_OBJECT_BYTES) {
                throw BackupException.damaged(path + ": too large for an object of a backup");
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    @Override
    public void delete(String path) throws IOException {
        Files.deleteIfExists(resolve(path));
    }

    @Override
    public void list(String directory, ObjLongConsumer<String> visitor) throws IOException {
        Path parent = resolve(directory);
        if (Files.notExists(parent)) {
            return;
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(parent)) {
            for (Path child : children) {
                try {
                    BasicFileAttributes file = Files.readAttributes(child, BasicFileAttributes.class);
                    visitor.accept(child.getFileName() + (file.isDirectory() ? "/" : ""), file.size());
                } catch (NoSuchFileException e) {
                    // It was deleted meanwhile. Any other error must fail the listing, from which the retention
                    // decides.
                }
            }
        }
    }

    private Path resolve(String path) throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException(root.toAbsolutePath() + " is not a directory that user " + FileAccess.user()
                    + " can reach; create or mount it");
        }
        return root.resolve(path);
    }
}
