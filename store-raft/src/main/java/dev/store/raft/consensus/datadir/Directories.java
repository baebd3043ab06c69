package dev.store.raft.consensus.datadir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Operations on whole directories, including durable writes and syncs. */
public final class Directories {
    private Directories() {}

    /** Deletes a directory recursively. Does nothing if it does not exist. */
    public static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path visited, IOException failure) throws IOException {
                if (failure != null) {
                    throw failure;
                }
                Files.delete(visited);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** All files under a directory, sorted by path. */
    public static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> walk = Files.walk(directory)) {
            return walk.filter(Files::isRegularFile).sorted().toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** The direct entries of a directory, sorted by name; empty if it does not exist. */
    public static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    /** The total size of the files under a directory. Files that are deleted meanwhile are not counted. */
    public static long bytes(Path directory) {
        long sum = 0;
        try {
            for (Path file : files(directory)) {
                sum += file.toFile().length();
            }
        } catch (IOException e) {
            return sum;
        }
        return sum;
    }

    /**
     * Syncs a directory, its parent, and all files and directories under it. A file with another hard link is skipped,
     * because it was synced under that name: RocksDB syncs an SST file before using it. Skipping matters because each
     * fsync waits for the disk even if there is nothing to write. A snapshot of some gigabytes has hundreds of SST
     * files, and no entry is applied while they are synced.
     */
    public static void sync(Path directory) throws IOException {
        for (Path path : unsynced(directory)) {
            syncOne(path);
        }
        Path parent = directory.getParent();
        if (parent != null) {
            syncOne(parent);
        }
    }

    /** The paths under a directory that need a sync: all directories, and the files with no other hard link. */
    static List<Path> unsynced(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> walk = Files.walk(directory)) {
            for (Path path : (Iterable<Path>) walk::iterator) {
                if (Files.isDirectory(path) || (Integer) Files.getAttribute(path, "unix:nlink") == 1) {
                    found.add(path);
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return found;
    }

    /** Syncs one file, or the entries of one directory. */
    public static void syncOne(Path path) throws IOException {
        // A directory can be synced through a read-only channel. Some systems require a writable channel for a file,
        // but on Linux read-only is enough for both.
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Writes a small file atomically and durably: a crash never leaves a partial file. */
    public static void writeAtomically(Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.write(temporary, content);
        syncOne(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        Path parent = file.getParent();
        if (parent != null) {
            syncOne(parent);
        }
    }
}
