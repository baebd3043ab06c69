package dev.store.raft.consensus.snapshot;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Distinguishes the files that hold a snapshot's data from its metadata files, and copies the data files. */
final class SnapshotFiles {
    /** The marker file that is written last, when the snapshot is complete and on disk. */
    static final String COMPLETE = "COMPLETE";

    /** The suffix of the files in which Ratis stores the digest of a received file. */
    static final String SIDECAR = ".md5";

    private SnapshotFiles() {}

    /** Whether a file is part of the state. */
    static boolean isState(Path file) {
        String name = file.getFileName().toString();
        return !name.startsWith(COMPLETE) && !name.endsWith(SIDECAR);
    }

    /**
     * Copies the state files of a snapshot into a directory. SST files are hard-linked, because they are immutable. All
     * other files are copied, so that neither side modifies a file that the other reads.
     */
    static void copyState(Path from, Path to) throws IOException {
        for (Path file : Directories.files(from)) {
            if (!isState(file)) {
                continue;
            }
            Path target = to.resolve(from.relativize(file).toString());
            Path parent = target.getParent();
            if (parent != null) {
                Files.createDirectories(parent);
            }
            if (file.toString().endsWith(".sst")) {
                link(file, target);
            } else {
                Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static void link(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (UnsupportedOperationException | FileSystemException e) {
            // No hard links on this file system, or the two paths are on different ones. Any other cause fails the copy
            // too.
            Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
        }
    }
}
