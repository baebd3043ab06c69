package dev.store.raft.keyspace.request;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.SortOrder;
import dev.store.api.v1.SortTarget;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.raft.keyspace.mvcc.RecordSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Evaluates a range request over records, with filters, sorting, pagination and counting. */
public final class RangeEvaluator {
    /** The maximum size of the keys and values that are held for sorting. */
    private static final long SORTED_BYTES = 64L << 20;

    private final RecordSource records;
    private final Scope scope;
    private final Range range;
    private final long revision;
    private final boolean countsKeys;
    private final int maxSortedEntries;
    private final long maxSortedBytes;

    private RangeEvaluator(
            RecordSource records, Scope scope, Range range, long revision, boolean countsKeys, int divisor) {
        this.countsKeys = countsKeys;
        this.maxSortedEntries = Limits.SORTED_ENTRIES / divisor;
        this.maxSortedBytes = SORTED_BYTES / divisor;
        this.records = records;
        this.scope = scope;
        this.range = range;
        this.revision = revision;
    }

    /**
     * Evaluates a validated range.
     *
     * @param records the records at the revision
     * @param revision the revision to report
     * @param countsKeys whether keys count toward the size limit for sorting; within a write, this depends on the
     *     {@link dev.store.raft.keyspace.FeatureLevel}
     * @param divisor divides the limits for sorting; within a write, it must come from the log entry
     */
    public static RangeResult evaluate(
            RecordSource records, Scope scope, Range range, long revision, boolean countsKeys, int divisor) {
        RangeEvaluator evaluator = new RangeEvaluator(records, scope, range, revision, countsKeys, divisor);
        KeyRange keys = Requests.range(scope, range.getKeys());
        if (range.getCountOnly()) {
            return RangeResult.newBuilder()
                    .setCount(evaluator.count(keys))
                    .setRevision(revision)
                    .build();
        }
        return range.getSortBy() == SortTarget.SORT_TARGET_KEY ? evaluator.page(keys) : evaluator.sorted(keys);
    }

    private long count(KeyRange keys) {
        if (!filters(range)) {
            return records.count(keys);
        }
        long count = 0;
        try (KeyspaceView.KeyCursor cursor = records.cursor(keys, false)) {
            while (cursor.next()) {
                if (matches(cursor)) {
                    count++;
                }
            }
        }
        return count;
    }

    private RangeResult page(KeyRange all) {
        boolean descending = range.getSortOrder() == SortOrder.SORT_ORDER_DESCENDING;
        Continuation from = Continuation.of(scope, range);
        KeyRange keys = from == null ? all : from.rest(all, descending);
        Page page = new Page();
        long beyond = 0;
        ByteString last = ByteString.EMPTY;
        try (KeyspaceView.KeyCursor cursor = records.cursor(keys, descending)) {
            while (cursor.next()) {
                if (!matches(cursor)) {
                    continue;
                }
                if (beyond == 0) {
                    ByteString key = cursor.scopedKey();
                    if (page.add(key, cursor.keyRecord())) {
                        last = key;
                        continue;
                    }
                }
                beyond++;
                if (!range.getWithCount() || from != null) {
                    break;
                }
                if (!filters(range)) {
                    beyond = records.count(after(last, keys, descending));
                    break;
                }
            }
        }
        long entries = page.result.getEntriesCount();
        page.result.setMore(beyond > 0);
        boolean counted = from == null && (beyond == 0 || range.getWithCount());
        page.result.setCount(counted ? entries + beyond : -1);
        if (beyond > 0) {
            page.result.setContinuation(new Continuation(revision, last).encode(scope, range));
        }
        return page.result.build();
    }

    /** The rest of a range after one of its keys, in the order of reading. At least one key must remain. */
    private static KeyRange after(ByteString last, KeyRange keys, boolean descending) {
        return descending
                ? new KeyRange(keys.start(), last)
                : new KeyRange(KeyRange.single(last).end(), keys.end());
    }

    private RangeResult sorted(KeyRange keys) {
        if (!range.getContinuation().isEmpty()) {
            throw Requests.invalid("continuation: set (expected: empty where sort_by is not KEY)");
        }
        boolean byValue = range.getSortBy() == SortTarget.SORT_TARGET_VALUE;
        List<Candidate> candidates = candidates(keys, byValue);
        Comparator<Candidate> order = order();
        if (range.getSortOrder() == SortOrder.SORT_ORDER_DESCENDING) {
            order = order.reversed();
        }
        // The sort is stable, so ties stay in ascending key order.
        candidates.sort(order);
        Page page = new Page();
        boolean more = false;
        for (Candidate candidate : candidates) {
            KeyRecord full = byValue || range.getKeysOnly() ? candidate.keyRecord : records.get(candidate.key);
            if (full == null || !page.add(candidate.key, full)) {
                more = true;
                break;
            }
        }
        return page.result.setMore(more).setCount(candidates.size()).build();
    }

    private List<Candidate> candidates(KeyRange keys, boolean withValues) {
        List<Candidate> candidates = new ArrayList<>();
        long bytes = 0;
        try (KeyspaceView.KeyCursor cursor = records.cursor(keys, false)) {
            while (cursor.next()) {
                if (!matches(cursor)) {
                    continue;
                }
                KeyRecord keyRecord = cursor.keyRecord();
                bytes += countsKeys ? cursor.scopedKey().size() : 0;
                bytes += withValues ? keyRecord.value().size() : 0;
                if (candidates.size() == maxSortedEntries || bytes > maxSortedBytes) {
                    throw new StoreException(
                            ErrorCode.RESULT_TOO_LARGE,
                            "range: more than " + candidates.size() + " entries to sort by " + range.getSortBy()
                                    + " (expected: at most " + maxSortedEntries + " entries and " + maxSortedBytes
                                    + " bytes; narrow the range or sort by key)");
                }
                candidates.add(new Candidate(cursor.scopedKey(), withValues ? keyRecord : keyRecord.withoutValue()));
            }
        }
        return candidates;
    }

    private Comparator<Candidate> order() {
        return switch (range.getSortBy()) {
            case SORT_TARGET_VERSION -> Comparator.comparingLong(c -> c.keyRecord.version());
            case SORT_TARGET_CREATE_REVISION -> Comparator.comparingLong(c -> c.keyRecord.createRevision());
            case SORT_TARGET_MOD_REVISION -> Comparator.comparingLong(c -> c.keyRecord.modRevision());
            case SORT_TARGET_VALUE ->
                Comparator.comparing(c -> c.keyRecord.value(), ByteString.unsignedLexicographicalComparator());
            case SORT_TARGET_KEY, UNRECOGNIZED -> throw new IllegalStateException("sort_by: " + range.getSortBy());
        };
    }

    private boolean matches(KeyspaceView.KeyCursor cursor) {
        if (!filters(range)) {
            return true;
        }
        KeyRecord found = cursor.keyRecord();
        return within(found.modRevision(), range.getMinModRevision(), range.getMaxModRevision())
                && within(found.createRevision(), range.getMinCreateRevision(), range.getMaxCreateRevision());
    }

    static boolean filters(Range range) {
        return range.getMinModRevision() != 0
                || range.getMaxModRevision() != 0
                || range.getMinCreateRevision() != 0
                || range.getMaxCreateRevision() != 0;
    }

    private static boolean within(long value, long min, long max) {
        return value >= min && (max == 0 || value <= max);
    }

    private record Candidate(ByteString key, KeyRecord keyRecord) {}

    /** Collects key-value pairs up to the limits of a page. The first pair always fits. */
    private final class Page {
        private final RangeResult.Builder result = RangeResult.newBuilder().setRevision(revision);
        private final long maxEntries = range.getLimit() == 0 ? Limits.PAGE_ENTRIES : range.getLimit();
        private final long maxBytes = range.getMaxBytes() == 0 ? Limits.DEFAULT_PAGE_BYTES : range.getMaxBytes();
        private long bytes;

        boolean add(ByteString scopedKey, KeyRecord keyRecord) {
            ByteString key = ScopedKey.key(scopedKey);
            int size = key.size() + (range.getKeysOnly() ? 0 : keyRecord.value().size());
            int entries = result.getEntriesCount();
            if (entries >= maxEntries || (entries > 0 && bytes + size > maxBytes)) {
                return false;
            }
            bytes += size;
            result.addEntries(keyRecord.toKeyValue(key, !range.getKeysOnly()));
            return true;
        }
    }
}
