package dev.store.raft.consensus.ratis.log;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * Makes the Raft log's metadata durable where Ratis does not. Before log entries are synced, this class updates the
 * {@code SyncMarkerFile} and syncs the log directory. Before a vote is sent, it syncs the log directory.
 */
public final class LogSyncs {
    private final LogDirectorySync directorySync;
    private final SyncMarkerFile marker;
    private final LogSource source;
    private @Nullable RaftLog log;

    /** Supplies the log, which does not exist yet when the state machine starts. */
    public interface LogSource {
        RaftLog log() throws IOException;
    }

    public LogSyncs(Path logDirectory, LogSource source) {
        this.directorySync = new LogDirectorySync(logDirectory);
        this.marker = new SyncMarkerFile(logDirectory);
        this.source = source;
    }

    /** Prepares for a sync of all entries up to an index. Called by the log writer thread. */
    public void beforeSync(long written) throws IOException {
        RaftLog open = log;
        if (open == null) {
            open = source.log();
            log = open;
        }
        marker.beforeSync(open.getFlushIndex(), written);
        directorySync.force();
    }

    /** Makes a stored vote durable before it is sent. Any thread may call this. */
    public void vote() throws IOException {
        directorySync.forceAlways();
    }

    /** Syncs the log directory only to see whether the disk responds. Any thread may call this. */
    public void probe() throws IOException {
        try {
            directorySync.forceAlways();
        } catch (FileSystemException e) {
            // The directory was not opened, for example for lack of file descriptors. Only a failed sync loses data.
        }
    }
}
