package dev.store.testing;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * The temporary directory of one JVM, which holds the server's jars and the data of all clusters.
 *
 * <p>The JVM holds a lock on a file in it for as long as it lives. A killed JVM cannot delete its directory, so the next JVM
 * deletes every directory whose lock is free.
 */
final class WorkDirectory implements AutoCloseable {
    private static final String PREFIX = "store-testing-";
    private static final String LOCK = "owner.lock";

    private final Path path;
    private final FileChannel lock;

    private WorkDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    static WorkDirectory create(Path parent) throws IOException {
        String ownPrefix = PREFIX + ProcessHandle.current().pid() + "-";
        Path path = Files.createTempDirectory(Files.createDirectories(parent), ownPrefix);
        // The file gets its name only when it is locked, so that another JVM never finds it unlocked.
        Path pending = path.resolve(LOCK + ".new");
        FileChannel lock = FileChannel.open(pending, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        var _ = lock.lock();
        Files.move(pending, path.resolve(LOCK));
        try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path other : others) {
                // Closing a channel would release a lock that another class loader of this JVM holds.
                if (!other.getFileName().toString().startsWith(ownPrefix)) {
                    deleteIfAbandoned(other, path);
                }
            }
        }
        return new WorkDirectory(path, lock);
    }

    private static void deleteIfAbandoned(Path other, Path own) {
        try {
            if (!Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(other).equals(Files.getOwner(own))) {
                return;
            }
            try (FileChannel channel = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
                if (channel.tryLock() != null) {
                    delete(other);
                }
            }
        } catch (IOException e) {
            // Its JVM is just creating or deleting it, or it is not a work directory.
        }
    }

    Path path() {
        return path;
    }

    /** Deletes a directory tree without following links. Files that have already gone are ignored. */
    static void delete(Path directory) throws IOException {
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw failure;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure) throws IOException {
                Files.deleteIfExists(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            delete(path);
        }
    }
}
