package dev.store.server.service.configuration;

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
final class VersionNumbers {
    private final long last;
    private final List<ConfigLeap> leaps;

    private VersionNumbers(long last, List<ConfigLeap> leaps) {
        this.last = last;
        this.leaps = leaps;
    }

    static VersionNumbers of(ConfigRecord record) {
        return new VersionNumbers(record.getLastVersion(), record.getLeapsList());
    }

    /** The number of the next version of an entry. */
    static long next(@Nullable EntryState state, ClusterIncarnation incarnation) {
        long last = state == null ? 0 : state.record().getLastVersion();
        boolean restored = (state == null ? 0 : state.modRevision()) < incarnation.firstRevision();
        // Each version takes a revision, so no number that was given before is as high as the first revision.
        return restored ? Math.max(last + 1, incarnation.firstRevision()) : last + 1;
    }

    /** The numbers of an entry with that of its next version. */
    static VersionNumbers with(@Nullable EntryState state, long next) {
        long last = state == null ? 0 : state.record().getLastVersion();
        List<ConfigLeap> leaps =
                new ArrayList<>(state == null ? List.of() : state.record().getLeapsList());
        if (next > last + 1) {
            leaps.add(ConfigLeap.newBuilder().setBefore(last).setAfter(next).build());
        }
        return new VersionNumbers(next, leaps);
    }

    /** A record that knows of these numbers, as far as they are still kept. */
    ConfigRecord.Builder record(long firstKept) {
        ConfigRecord.Builder record =
                ConfigRecord.newBuilder().setLastVersion(last).setFirstKept(firstKept);
        leaps.stream().filter(leap -> leap.getAfter() > firstKept).forEach(record::addLeaps);
        return record;
    }

    /** The number of the version so many versions before another one; 0 or less if there are not so many. */
    long before(long number, long versions) {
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

    /** The number itself if a version can have had it, else the next one after it. */
    long atOrAfter(long number) {
        for (ConfigLeap leap : leaps) {
            if (number > leap.getBefore() && number < leap.getAfter()) {
                return leap.getAfter();
            }
        }
        return number;
    }

    /** The number itself if a version can have had it, else the last one before it. */
    long atOrBefore(long number) {
        for (ConfigLeap leap : leaps) {
            if (number > leap.getBefore() && number < leap.getAfter()) {
                return leap.getBefore();
            }
        }
        return number;
    }
}
