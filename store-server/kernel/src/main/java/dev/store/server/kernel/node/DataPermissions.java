package dev.store.server.kernel.node;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds files in a data directory that the node cannot use, such as those left by a start as root. Without this check, the node
 * would fail halfway through its recovery, or much later, and could report the directory as damaged.
 */
final class DataPermissions {
    /** What a node keeps in its directory. Other entries, such as lost+found or an operator's certificates, are not checked. */
    private static final List<String> ENTRIES = List.of(
            "IDENTITY",
            "LOCK",
            "COMMITTED",
            "PLACE",
            "applying",
            "proof",
            "uptime",
            "raft",
            "db",
            "snapshots",
            "snapshots-tmp",
            "exports",
            "native");

    private DataPermissions() {}

    /** @throws AccessDeniedException for the first file that this process cannot read and write */
    static void check(Path dataDirectory) throws IOException {
        for (String entry : ENTRIES) {
            checkTree(dataDirectory.resolve(entry));
        }
    }

    private static void checkTree(Path path) throws IOException {
        try {
            path.getFileSystem().provider().checkAccess(path, AccessMode.READ, AccessMode.WRITE);
            if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                    for (Path child : children) {
                        checkTree(child);
                    }
                }
            }
        } catch (NoSuchFileException e) {
            // The directory is new, or a running node has just deleted the file. The directory's lock reports that
            // node.
        }
    }
}
