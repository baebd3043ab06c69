package dev.store.raft.consensus.ratis.log;

import dev.store.raft.consensus.datadir.Directories;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Syncs the log directory, so that its file names are durable. Ratis 3.3.1 syncs only the files. After a power loss,
 * the stored vote could be the previous one, or a new segment could be missing.
 */
final class LogDirectorySync {
    /** A directory that changed this recently may change again without getting a new modification time. */
    private static final long SAME_STAMP_MILLIS = 20;

    private final Path directory;
    /** The directory's modification time at the last sync. */
    private long forced = -1;

    LogDirectorySync(Path directory) {
        this.directory = directory;
    }

    /** Syncs the directory if it has changed; otherwise this costs only a stat. Called by one thread. */
    void force() throws IOException {
        long changed = directory.toFile().lastModified();
        if (changed != forced || Math.abs(System.currentTimeMillis() - changed) < SAME_STAMP_MILLIS) {
            Directories.syncOne(directory);
            forced = changed;
        }
    }

    /** Syncs the directory regardless of its modification time. Any thread may call this. */
    void forceAlways() throws IOException {
        Directories.syncOne(directory);
    }
}
