package dev.store.server.configuration.delivery;

import dev.store.api.v1.ConfigEntry;
import dev.store.api.v1.ConfigGrpc;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.raft.Caller;
import dev.store.raft.v1.ConfigRecord;
import dev.store.server.configuration.content.format.JsonCache;
import dev.store.server.configuration.content.secret.Secrets;
import dev.store.server.configuration.model.ConfigKeyspaceReader;
import dev.store.server.configuration.model.ConfigView;
import dev.store.server.configuration.model.EntryState;
import dev.store.server.configuration.model.EntryVersion;
import dev.store.server.configuration.model.names.EntryName;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.quota.Quotas;
import dev.store.server.kernel.records.Records;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The dependencies that all subscriber streams share. */
public record SubscriberContext(
        ConfigView view,
        Subscriptions subscriptions,
        Records records,
        ResponseHeaders headers,
        JsonCache json,
        ChangeEncoder encoder,
        SharedResolutions resolutions,
        LongSupplier clock,
        Quotas quotas,
        Secrets secrets,
        Authorizer authorizer) {
    /** Names subscriptions in the audit log. */
    static final String SUBSCRIBE = ConfigGrpc.getSubscribeMethod().getFullMethodName();

    /**
     * The limit on the old versions of one entry that are replayed to a subscriber, in bytes. Beyond it, the subscriber
     * gets a gap.
     */
    private static final long MAX_HISTORY_BYTES = 4L << 20;

    /** How long a new subscriber waits for a majority. Well below the time after which the Java client starts from its cache. */
    private static final long MAJORITY_TIMEOUT_MS = 1_000;

    /**
     * Completes once the view is loaded and shows at least this revision. If a majority responds, the view also shows everything that
     * was published before the call. Without a majority, this member's last known state is better than none.
     */
    CompletableFuture<Long> fresh(long revision) {
        return newest().copy()
                .completeOnTimeout(0L, MAJORITY_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .exceptionally(noMajority -> 0L)
                .thenCompose(caughtUp -> reached(revision));
    }

    /** Completes once the view is loaded and shows at least this revision. */
    CompletableFuture<Long> reached(long revision) {
        return records.fresh(serializable(revision));
    }

    /** Completes once the view shows every write that was acknowledged before the call. */
    CompletableFuture<Long> newest() {
        return records.fresh(ReadOptions.getDefaultInstance());
    }

    /** Reads the states that entries had at a revision at which they were not in the view. */
    CompletableFuture<List<EntryState>> deletedStates(List<EntryName> names, long revision) {
        if (names.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return records.reads().large(serializable(revision), view -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view, Math.max(revision, view.compactRevision()));
            return names.stream()
                    .map(name -> stored.head(name)
                            .filter(head -> !head.isLive())
                            .map(stored::state)
                            .orElse(EntryState.none(name)))
                    .toList();
        });
    }

    /**
     * Computes at a revision, or at the oldest later one that is not compacted. One change can wake all subscribers, so the
     * read does not count against the queue of the work pool. A stream has only one such read at a time.
     */
    <T> CompletableFuture<T> readForStream(Caller caller, long revision, Function<ConfigKeyspaceReader, T> read) {
        return records.reads()
                .open(serializable(revision))
                .thenCompose(view -> records.reads()
                        .pool()
                        .resolutions()
                        .submitForStream(
                                caller,
                                () -> read.apply(
                                        new ConfigKeyspaceReader(view, Math.max(revision, view.compactRevision()))))
                        .whenComplete((done, failure) -> view.close()));
    }

    /**
     * Old versions of an entry.
     *
     * @param entries the versions in order, with the target version last; empty if that one is no longer retained
     * @param gap whether the versions in between are no longer retained, too large in total, or need a lost master key
     */
    record History(List<ConfigEntry> entries, boolean gap) {}

    /** Reads the versions of a delivery plan that are not in memory, as secret versions never are. */
    CompletableFuture<History> history(Caller caller, EntryName name, DeliveryPlan plan, long revision) {
        return records.reads().large(serializable(revision), view -> {
            ConfigKeyspaceReader stored = new ConfigKeyspaceReader(view);
            List<ConfigEntry> entries = new ArrayList<>();
            // An entry that is plain again has subscribers that may not reveal its older versions.
            boolean secret = stored.find(name).filter(ConfigRecord::getSecret).isPresent();
            boolean gap = plan.from() > 0
                    && !(between(stored, name, plan, entries)
                            && entries.stream()
                                    .allMatch(entry ->
                                            !entry.getSecret() || (secret && secrets.canOpen(stored, name, entry))));
            if (gap) {
                entries.clear();
            }
            EntryVersion last = Objects.requireNonNull(plan.version());
            ConfigEntry target = last.cached() && !last.entry().getMasked()
                    ? last.entry()
                    : stored.findVersion(name, plan.number()).orElse(null);
            if (target == null) {
                return new History(List.of(), gap);
            }
            entries.add(target);
            entries.replaceAll(entry -> secrets.reveal(caller, SUBSCRIBE, stored, name, entry));
            return new History(entries, gap);
        });
    }

    private static boolean between(
            ConfigKeyspaceReader stored, EntryName name, DeliveryPlan plan, List<ConfigEntry> entries) {
        long[] next = {plan.from()};
        long[] left = {MAX_HISTORY_BYTES};
        stored.versions(name, plan.from(), plan.to(), (number, row) -> {
            if (number != next[0]) {
                return false;
            }
            next[0]++;
            ConfigEntry entry = EntryVersion.read(name, number, row).entry();
            left[0] -= entry.getMasked() ? row.value().size() : entry.getSizeBytes();
            if (!entry.getGray()) {
                entries.add(entry);
            }
            return left[0] > 0;
        });
        return next[0] > plan.to();
    }

    private static ReadOptions serializable(long revision) {
        return ReadOptions.newBuilder()
                .setConsistency(ReadConsistency.READ_CONSISTENCY_SERIALIZABLE)
                .setAtLeastRevision(revision)
                .build();
    }
}
