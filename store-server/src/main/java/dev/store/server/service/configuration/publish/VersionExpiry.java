package dev.store.server.service.configuration.publish;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.core.read.Reads;
import dev.store.server.service.configuration.request.EntryName;
import dev.store.server.service.configuration.state.ConfigKeyspaceReader;
import dev.store.server.service.configuration.state.ConfigView;
import dev.store.server.service.configuration.state.EntryVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * Finds the versions of an entry that exceed the retention age. A version's age counts from when it was replaced, so a
 * bad publication can always be rolled back to the previous version, however old that is.
 */
public final class VersionExpiry {
    private static final int MAX_SCANNED = 100;
    private static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
            .build();

    private final ConfigView view;
    private final Reads reads;
    private final LongSupplier clock;

    public VersionExpiry(ConfigView view, Reads reads, LongSupplier clock) {
        this.view = view;
        this.reads = reads;
        this.clock = clock;
    }

    /** Returns the oldest version to keep, for each entry whose retention has a maximum age. */
    CompletableFuture<Map<EntryName, Long>> oldestToKeep(List<EntryName> names) {
        Map<EntryName, Long> oldest = new HashMap<>();
        for (EntryName name : names) {
            ConfigPolicyRecord policy = view.policy(name);
            if (policy != null && policy.getMaxAgeMs() > 0) {
                oldest.put(name, clock.getAsLong() - policy.getMaxAgeMs());
            }
        }
        if (oldest.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return reads.large(LOCAL, keyspace -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(keyspace);
            Map<EntryName, Long> young = new HashMap<>();
            oldest.forEach((name, notBefore) ->
                    stored.find(name).ifPresent(record -> young.put(name, currentAt(stored, name, record, notBefore))));
            return young;
        });
    }

    /** The version that was the newest at a time, or an older one if very many precede it. */
    public static long currentAt(ConfigKeyspaceReader stored, EntryName name, ConfigRecord record, long atMs) {
        long kept = Math.max(1, record.getFirstKept());
        CurrentVersionFinder inForce = new CurrentVersionFinder(name, atMs, kept);
        stored.versions(name, kept, record.getLastVersion(), inForce);
        return inForce.version;
    }

    /** Scans versions in order to find the one that was current at a given time. */
    private static final class CurrentVersionFinder implements BiPredicate<Long, KeyRecord> {
        private final EntryName name;
        private final long atMs;
        private long version;
        private int scanned;

        CurrentVersionFinder(EntryName name, long atMs, long first) {
            this.name = name;
            this.atMs = atMs;
            this.version = first;
        }

        @Override
        public boolean test(Long number, KeyRecord row) {
            boolean gray = EntryVersion.read(name, number, row).entry().getGray();
            // A promotion rewrites the row, so the modification time is when the version replaced its predecessor.
            if (!gray && row.modifiedAtMs() < atMs) {
                version = number;
            }
            return ++scanned < MAX_SCANNED && (gray || version == number);
        }
    }
}
