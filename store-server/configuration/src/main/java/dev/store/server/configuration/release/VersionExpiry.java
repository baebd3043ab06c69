package dev.store.server.configuration.release;

import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.records.RecordAge;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Finds the versions of an entry that exceed the retention age. A version's age counts from when it was replaced, so a
 * bad publication can always be rolled back to the previous version, however old that is.
 */
public final class VersionExpiry {
    private static final int MAX_SCANNED = 100;

    private final ConfigView view;

    private final RecordAge ages;

    public VersionExpiry(ConfigView view, RecordAge ages) {
        this.view = view;

        this.ages = ages;
    }

    /** The oldest version of an entry that the maximum age of its retention keeps; 1 if it keeps all. */
    long oldestToKeep(ConfigKeyspaceReader stored, EntryState state) {
        ConfigPolicyRecord policy = view.policy(state.name());
        return policy == null || policy.getMaxAgeMs() == 0 || state.modRevision() == 0
                ? 1
                : firstYoung(stored, state.name(), state.record(), ages, policy.getMaxAgeMs());
    }

    /** The version that was the newest {@code maxAgeMs} ago, or an older one if very many precede it. */
    public static long firstYoung(
            ConfigKeyspaceReader stored, EntryName name, ConfigRecord record, RecordAge ages, long maxAgeMs) {
        long kept = Math.max(1, record.getFirstKept());
        CurrentVersionFinder inForce = new CurrentVersionFinder(
                name, row -> ages.ageMs(row.modifiedAtMs(), row.modRevision()) > maxAgeMs, kept);
        stored.versions(name, kept, record.getLastVersion(), inForce);
        return inForce.version;
    }

    /** Scans versions in order to find the one that was current at a given time. */
    private static final class CurrentVersionFinder implements BiPredicate<Long, KeyRecord> {
        private final EntryName name;
        private final Predicate<KeyRecord> isOld;
        private long version;
        private int scanned;

        CurrentVersionFinder(EntryName name, Predicate<KeyRecord> isOld, long first) {
            this.name = name;
            this.isOld = isOld;
            this.version = first;
        }

        @Override
        public boolean test(Long number, KeyRecord row) {
            boolean gray = EntryVersion.read(name, number, row).entry().getGray();
            // A promotion rewrites the row, so the modification time is when the version replaced its predecessor.
            if (!gray && isOld.test(row)) {
                version = number;
            }
            return ++scanned < MAX_SCANNED && (gray || version == number);
        }
    }
}
