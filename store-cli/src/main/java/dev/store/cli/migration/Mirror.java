package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import dev.store.cli.print.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The fingerprints of a target's entries, and the only code that decides to write them. It cannot overwrite another
 * client's data: the {@link Checkpoint} covers the time before {@link #load}, and compare-and-set the time after it.
 * After a failed write, the mirror must be loaded again.
 */
final class Mirror {
    /** The most changes between two checkpoints. */
    static final int GROUP_CHANGES = 4_096;

    private static final int GROUP_BYTES = 16 * 1024 * 1024;

    /** The heap that an entry takes here and in a {@link Pass}, without its key. */
    private static final int ENTRY_HEAP_BYTES = 240;

    private final Target target;
    private final Checkpoint checkpoint;
    private final Importer importer;
    private final Map<ByteString, Fingerprint> entries = new HashMap<>();
    private final Map<ByteString, Target.Change> pending = new LinkedHashMap<>();
    private long pendingBytes;
    private long loadedKeyBytes;
    private Origin origin = Origin.NONE;

    /** The number of durable entries. */
    private long durable;

    private long created;
    /** Equals {@code checkpoint.sum(entries.values())} after {@link #loadOwned}. */
    private long sum;

    Mirror(Target target, Checkpoint checkpoint, Importer importer) {
        this.importer = importer;
        this.target = target;
        this.checkpoint = checkpoint;
    }

    /** Reads the target, for a comparison only. */
    void load(LongConsumer progress) {
        entries.clear();
        pending.clear();
        pendingBytes = 0;
        loadedKeyBytes = 0;
        durable = 0;
        long revision = target.scan(entry -> {
            set(entry.key(), fingerprint(entry));
            loadedKeyBytes += entry.key().size();
            requireHeap(entries.size(), loadedKeyBytes);
            progress.accept(entries.size());
        });
        importer.loaded(revision);
    }

    /** Reads the target, and fails unless this migration has written all of it. */
    void loadOwned(LongConsumer progress) {
        checkpoint.load();
        load(progress);
        origin = checkpoint.verify(entries.values());
        sum = checkpoint.sum(entries.values());
    }

    static void requireHeap(long count, long keyBytes) {
        long heap = Runtime.getRuntime().maxMemory();
        if (count * ENTRY_HEAP_BYTES + keyBytes > heap * 0.6) {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "a heap of " + Text.bytes(heap) + " is too small for " + count + " or more entries",
                    "Set a larger one, as in JAVA_TOOL_OPTIONS=-Xmx4g, or migrate one --prefix at a time.",
                    ExitCode.FAILED);
        }
    }

    /** A built-in entry has the hash 0, so that it does not count as data. */
    Fingerprint fingerprint(Entry entry) {
        return new Fingerprint(
                target.isBuiltIn(entry) ? 0 : Fingerprint.hashValue(entry),
                Fingerprint.hashAttributes(entry),
                entry.metadata(),
                entry.expiry());
    }

    Origin origin() {
        return origin;
    }

    /** Sets the origin for the next checkpoint. */
    void setOrigin(Origin other) {
        origin = other;
    }

    /** Stores that the source has gone back, because its next writes can hide that. */
    void saveRollback() {
        origin = origin.asRolledBack();
        checkpoint.save(origin, sum, List.of());
    }

    long checkpointAgeMillis() {
        return checkpoint.ageMillis();
    }

    boolean isEmpty() {
        return entries.values().stream().allMatch(Fingerprint::isBuiltIn);
    }

    long durableCount() {
        return durable;
    }

    /** Returns the number of lasting entries that were created since the last call. */
    long takeCreated() {
        long count = created;
        created = 0;
        return count;
    }

    Preflight preflight(long sourceRevision) {
        return new Preflight(importer, target, sourceRevision);
    }

    void requireWritable() {
        checkpoint.requireWritable();
    }

    Set<ByteString> keys() {
        return entries.keySet();
    }

    @Nullable
    Fingerprint get(ByteString key) {
        return entries.get(key);
    }

    /** Queues a put, or a deletion if the entry is null. It replaces a queued change of the same key. */
    void write(ByteString key, @Nullable Entry entry) {
        Target.Change change = new Target.Change(key, entries.get(key), entry);
        if (entry == null && change.before() == null) {
            pending.remove(key);
            return;
        }
        pending.put(key, change);
        pendingBytes += change.bytes();
        if (entry != null) {
            origin = origin.reached(entry.metadata().newestRevision());
        }
        if (pending.size() >= GROUP_CHANGES || pendingBytes >= GROUP_BYTES) {
            flush();
        }
    }

    /** Writes the queued changes. */
    void flush() {
        flushThrough(0);
    }

    /** Writes the queued changes, and records that the copy has then had every key that was created up to a revision. */
    void flushThrough(long revision) {
        if (pending.isEmpty()) {
            if (revision > origin.complete()) {
                origin = origin.completed(revision);
                checkpoint.save(origin, sum, List.of());
            }
            return;
        }
        importer.requireOnlyWriter();
        List<Long> leftLeases = pending.values().stream()
                .map(Target.Change::leftLease)
                .filter(lease -> lease != 0)
                .distinct()
                .toList();
        leftLeases.forEach(importer.leases::requireNotRenewed);
        List<Fingerprint> inDoubt = new ArrayList<>();
        Map<ByteString, Fingerprint> added = new HashMap<>();
        for (Target.Change change : pending.values()) {
            Optional.ofNullable(change.before()).ifPresent(inDoubt::add);
            Optional.ofNullable(change.after()).ifPresent(entry -> added.put(entry.key(), fingerprint(entry)));
        }
        sum -= checkpoint.sum(inDoubt);
        inDoubt.addAll(added.values());
        checkpoint.save(origin, sum, inDoubt);

        Batches batches = new Batches(batch -> importer.write(batch, origin.revision()));
        pending.values().forEach(batches::add);
        batches.flush();
        created += pending.values().stream()
                .filter(Target.Change::createsLastingEntry)
                .count();
        pending.keySet().forEach(key -> set(key, added.get(key)));

        sum += checkpoint.sum(added.values());
        origin = origin.completed(revision);
        checkpoint.save(origin, sum, List.of());
        leftLeases.forEach(importer.leases::revokeIfUnused);
        pending.clear();
        pendingBytes = 0;
    }

    private void set(ByteString key, @Nullable Fingerprint entry) {
        Fingerprint before = entry == null ? entries.remove(key) : entries.put(key, entry);
        durable += (entry != null && entry.isDurable() ? 1 : 0) - (before != null && before.isDurable() ? 1 : 0);
    }

    /** Writes the queued changes at the end of a pass, and leaves nothing in doubt. */
    void settle(long startRevision) {
        flush();
        origin = origin.settled(startRevision);
        if (checkpoint.dropInherited() || (!entries.isEmpty() && !checkpoint.hasOrigin(origin))) {
            sum = checkpoint.sum(entries.values());
            checkpoint.save(origin, sum, List.of());
        }
    }
}
