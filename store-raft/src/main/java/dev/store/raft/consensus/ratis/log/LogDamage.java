package dev.store.raft.consensus.ratis.log;

import dev.store.raft.ReplicaException;
import dev.store.raft.storage.DamageException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Locates the corruption that makes Ratis refuse to read the log. The error of Ratis 3.3.1 names neither the file nor the offset
 * ({@code SegmentedRaftLogReader.decodeEntry}).
 */
public final class LogDamage {
    private LogDamage() {}

    /** Describes where a log that is not being written is damaged; null if it is intact. */
    public static @Nullable String find(Path logDirectory) {
        try {
            if (RaftMetadata.isConfigurationDamaged(logDirectory)) {
                return "log " + logDirectory + ": the file raft-meta.conf, which lists the members, is damaged";
            }
            long first = LogFiles.firstIndex(logDirectory);
            if (first < 0) {
                return null;
            }
            return RaftMetadata.term(logDirectory) < 0
                    ? "log " + logDirectory
                            + ": the file raft-meta, which holds the term and the vote, is damaged or missing"
                    : LogFiles.read(logDirectory, first, entry -> {}).damage();
        } catch (IOException e) {
            // A file that cannot be opened right now is not known to be damaged.
            return null;
        }
    }

    /** The failure of a start that has found damage. */
    static ReplicaException refusal(String damage) {
        return new ReplicaException(damage, new DamageException(damage));
    }
}
