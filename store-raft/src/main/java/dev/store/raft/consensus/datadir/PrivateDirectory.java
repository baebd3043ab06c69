package dev.store.raft.consensus.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps other users of the machine out of a data directory, which holds all values and the hashes of all credentials. */
public final class PrivateDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");
    /**
     * Entries that file systems and NFS servers put at the root of a new volume, and the cache that the launcher creates if the directory is
     * its user's home.
     */
    private static final Set<String> VOLUME_ENTRIES = Set.of("lost+found", ".snapshot", ".cache");

    private PrivateDirectory() {}

    /**
     * Creates a directory for its owner only, or restricts an existing empty one, such as a new volume. A directory with
     * contents keeps its mode, because an operator may have chosen it.
     */
    public static void prepare(Path directory) throws IOException {
        Files.createDirectories(directory);
        if (!contents(directory).isEmpty()) {
            return;
        }
        try {
            Set<PosixFilePermission> mode = new HashSet<>(Files.getPosixFilePermissions(directory));
            if (mode.retainAll(OWNER)) {
                Files.setPosixFilePermissions(directory, mode);
            }
        } catch (IOException | UnsupportedOperationException e) {
            // The volume belongs to another user or has no modes. The caller reports that through exposure().
            LOG.debug("cannot restrict {}: {}", directory, e.toString());
        }
    }

    /** The entries of a directory, without those that every new volume has. */
    public static List<Path> contents(Path directory) throws IOException {
        return Directories.list(directory).stream()
                .filter(entry -> !VOLUME_ENTRIES.contains(entry.getFileName().toString()))
                .toList();
    }

    /** A warning if users other than the owner have access to the directory. */
    public static Optional<String> exposure(Path directory) {
        try {
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(directory);
            return OWNER.containsAll(mode)
                    ? Optional.empty()
                    : Optional.of("data directory " + directory + " is accessible to other users (mode "
                            + PosixFilePermissions.toString(mode)
                            + "), who may be able to read all stored data; run: chmod 700 "
                            + directory);
        } catch (IOException | UnsupportedOperationException e) {
            return Optional.empty();
        }
    }
}
