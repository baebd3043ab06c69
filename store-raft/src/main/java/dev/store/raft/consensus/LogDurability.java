package dev.store.raft.consensus;

import dev.store.raft.consensus.ratis.log.LogSyncs;
import dev.store.raft.consensus.ratis.log.UnappliedEntries;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;

/** The syncs that Ratis omits, and the bound on written entries that are not applied yet. A failure means that the log is lost. */
final class LogDurability {
    private final LogSyncs syncs;
    private final UnappliedEntries unapplied;

    /** Finds the division, which does not exist yet while the state machine is initialized. */
    interface Division {
        RaftServer.Division get() throws IOException;
    }

    LogDurability(Path logDirectory, Division division) throws IOException {
        this.syncs = new LogSyncs(logDirectory, () -> division.get().getRaftLog());
        this.unapplied = new UnappliedEntries(division::get);
    }

    void beforeSync(long logIndex, long appliedIndex) throws IOException {
        syncs.beforeSync(logIndex);
        unapplied.written(logIndex, appliedIndex);
    }

    void forceVote() throws IOException {
        syncs.vote();
    }

    void probe() throws IOException {
        syncs.probe();
    }
}
