package dev.store.server.configuration.model;

import dev.store.raft.keyspace.ClusterIncarnation;
import dev.store.raft.v1.ConfigLeap;
import dev.store.raft.v1.ConfigRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The version numbers of an entry. They are consecutive, except for a jump after a restore from a backup: running
 * subscribers may know later versions that the backup lacks, and those numbers must not be reused.
 */
public final class VersionNumbers {
    private final long last;
    private final List<ConfigLeap> leaps;

    private VersionNumbers(long last, List<ConfigLeap> leaps) {
        this.last = last;
        this.leaps = leaps;
    }

    public static VersionNumbers of(ConfigRecord record) {
        return new VersionNumbers(record.getLastVersion(), record.getLeapsList());
    }

    /** The number of the next version of an entry. */
    public static long next(@Nullable EntryState state, ClusterIncarnation incarnation) {
        long last = state == null ? 0 : state.record().getLastVersion();
        // Each version uses a revision, so all earlier version numbers are below the incarnation's first revision.
        // Only the number tells whether the entry has jumped yet, because a canary step also rewrites its record.
        return Math.max(last + 1, incarnation.firstRevision());
    }

    /** The version numbers of an entry after adding its next version. */
    public static VersionNumbers with(@Nullable EntryState state, long next) {
        long last = state == null ? 0 : state.record().getLastVersion();
        List<ConfigLeap> leaps =
                new ArrayList<>(state == null ? List.of() : state.record().getLeapsList());
        if (next > last + 1) {
            leaps.add(ConfigLeap.newBuilder().setBefore(last).setAfter(next).build());
        }
        return new VersionNumbers(next, leaps);
    }

    /** Starts an entry record with these numbers. Jumps that precede the retained versions are dropped. */
    public ConfigRecord.Builder record(long firstKept) {
        ConfigRecord.Builder record =
                ConfigRecord.newBuilder().setLastVersion(last).setFirstKept(firstKept);
        leaps.stream().filter(leap -> leap.getAfter() > firstKept).forEach(record::addLeaps);
        return record;
    }

    /** The version that lies {@code versions} versions before {@code number}; 0 or less if there are not that many. */
    public long before(long number, long versions) {
        long from = number;
        long found = number - versions;
        for (int i = leaps.size() - 1; i >= 0; i--) {
            ConfigLeap leap = leaps.get(i);
            if (from >= leap.getAfter() && found < leap.getAfter()) {
                found -= leap.getAfter() - 1 - leap.getBefore();
                from = leap.getBefore();
            }
        }
        return found;
    }

    /** The number itself, or the first version number after it if it lies inside a jump. */
    public long atOrAfter(long number) {
        for (ConfigLeap leap : leaps) {
            if (number > leap.getBefore() && number < leap.getAfter()) {
                return leap.getAfter();
            }
        }
        return number;
    }

    /** The number itself, or the last version number before it if it lies inside a jump. */
    public long atOrBefore(long number) {
        for (ConfigLeap leap : leaps) {
            if (number > leap.getBefore() && number < leap.getAfter()) {
                return leap.getBefore();
            }
        }
        return number;
    }
}
