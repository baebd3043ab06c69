package dev.store.server.service.configuration;

import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.v1.ConfigPolicyRecord;
import dev.store.server.core.read.Reads;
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
final class Ages {
    private static final int MAX_LOOKED_AT = 100;
    private static final ReadOptions LOCAL = ReadOptions.newBuilder()
            .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
            .build();

    private final ConfigView view;
    private final Reads reads;
    private final LongSupplier clock;

    Ages(ConfigView view, Reads reads, LongSupplier clock) {
        this.view = view;
        this.reads = reads;
        this.clock = clock;
    }

    /** Returns the oldest version to keep, for each entry whose retention has a maximum age. */
    CompletableFuture<Map<EntryName, Long>> youngest(List<EntryName> names) {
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
            Stored stored = new Stored(keyspace);
            Map<EntryName, Long> young = new HashMap<>();
            oldest.forEach((name, notBefore) -> stored.find(name).ifPresent(record -> {
                long kept = Math.max(1, record.getFirstKept());
                InForce inForce = new InForce(name, notBefore, kept);
                stored.versions(name, kept, record.getLastVersion(), inForce);
                young.put(name, inForce.version);
            }));
            return young;
        });
    }

    /** Scans versions in order to find the one that was current at a given time. */
    private static final class InForce implements BiPredicate<Long, KeyRecord> {
        private final EntryName name;
        private final long atMs;
        private long version;
        private int looked;

        InForce(EntryName name, long atMs, long first) {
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
            return ++looked < MAX_LOOKED_AT && (gray || version == number);
        }
    }
}
