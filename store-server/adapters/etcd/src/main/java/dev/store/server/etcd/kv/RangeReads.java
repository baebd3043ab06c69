package dev.store.server.etcd.kv;

import com.google.protobuf.ByteString;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.protocol.EtcdKeyValues;
import dev.store.server.etcd.protocol.KeySelection;
import dev.store.server.etcd.protocol.RangeOrder;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RangeResponse;
import dev.store.server.etcd.v3.ResponseHeader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Evaluates one range request with etcd's semantics, on a snapshot of the keyspace. The count covers all keys of the
 * range, whatever the filters and the limit leave out.
 *
 * <p>A range that has a limit and is in key order may end early, with {@code more} set, because such a client continues
 * after the last key. Every other range is returned whole or fails: Kubernetes, for example, ignores {@code more} if it
 * set no limit.
 */
final class RangeReads {
    private final KeyspaceView view;
    private final RangeRequest request;
    private final RangeBudget budget;
    private final long revision;
    private final long limit;
    private boolean more;
    private long count;

    private RangeReads(KeyspaceView view, RangeRequest request, RangeBudget budget) {
        requireHistory(view, request);
        this.view = view;
        this.request = request;
        this.budget = budget;
        this.revision = Math.max(0, request.getRevision());
        this.limit = RangeOrder.limit(request);
    }

    /** A client that has moved from etcd can name one of etcd's revisions, at which Store lacks the imported keys. */
    static void requireHistory(KeyspaceView view, RangeRequest request) {
        if (request.getRevision() > 0
                && request.getRevision()
                        < view.importMarks()
                                .historyStart(KeySelection.range(request.getKey(), request.getRangeEnd()))) {
            throw EtcdErrors.compacted();
        }
    }

    /** Whether the request asks for the newest value of one key and nothing else. */
    static boolean isPlainGet(RangeRequest request) {
        return request.getRangeEnd().isEmpty()
                && request.getRevision() <= 0
                && !request.getCountOnly()
                && !RangeOrder.filters(request);
    }

    /** The encoded response to a range request. */
    static ByteString encoded(KeyspaceView view, RangeRequest request, ResponseHeader header, RangeBudget budget) {
        RangeReads reads = new RangeReads(view, request, budget);
        RangeResponseEncoder response = new RangeResponseEncoder();
        if (reads.needsEntries()) {
            if (RangeOrder.sorts(request)) {
                reads.readSorted(response::add);
            } else {
                reads.readInKeyOrder(request.getLimit() > 0, (key, found) -> {
                    budget.add(reads.size(key, found));
                    response.add(key, found, !request.getKeysOnly());
                });
            }
        }
        return response.finish(header, reads.more, reads.count);
    }

    /** The response to a range in a transaction, which never ends early. */
    static RangeResponse inTransaction(KeyspaceView view, RangeRequest request, RangeBudget budget) {
        RangeReads reads = new RangeReads(view, request, budget);
        RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(EtcdHeaders.inner(view.revision()));
        if (reads.needsEntries()) {
            if (RangeOrder.sorts(request)) {
                reads.readSorted(response::addKvs);
            } else {
                reads.readInKeyOrder(false, (key, found) -> {
                    budget.add(reads.size(key, found) + RangeBudget.OBJECT_BYTES);
                    response.addKvs(EtcdKeyValues.of(key, found, !request.getKeysOnly()));
                });
            }
        }
        return response.setMore(reads.more).setCount(reads.count).build();
    }

    /** Whether entries must be read. For a count-only request, this computes the count and returns false. */
    private boolean needsEntries() {
        if (request.getCountOnly()) {
            count = view.count(keys(), revision);
        }
        return !request.getCountOnly();
    }

    private void readInKeyOrder(boolean mayEndEarly, BiConsumer<ByteString, KeyRecord> out) {
        long taken = 0;
        try (KeyspaceView.KeyCursor cursor = view.scan(keys(), revision)) {
            while (nextMatch(cursor)) {
                ByteString key = ScopedKey.key(cursor.scopedKey());
                KeyRecord found = cursor.keyRecord();
                if (taken == limit || (mayEndEarly && taken > 0 && !budget.fitsPage(size(key, found)))) {
                    more = true;
                    countRest(cursor);
                    return;
                }
                out.accept(key, found);
                taken++;
            }
        }
    }

    /** Holds only the best {@code limit} entries, so that the first or last key of a range of any size can be read. */
    private void readSorted(Consumer<KeyValue> out) {
        PriorityQueue<KeyValue> worstFirst =
                new PriorityQueue<>(RangeOrder.of(request).reversed());
        boolean withValues = RangeOrder.needsValues(request);
        boolean firstKeysOnly = RangeOrder.sortsFirstKeysOnly(request);
        try (KeyspaceView.KeyCursor cursor = view.scan(keys(), revision)) {
            while (nextMatch(cursor)) {
                KeyValue entry = EtcdKeyValues.of(ScopedKey.key(cursor.scopedKey()), cursor.keyRecord(), withValues);
                worstFirst.add(entry);
                if (worstFirst.size() > limit) {
                    more = true;
                    budget.remove(heldBytes(worstFirst.remove()));
                }
                budget.add(heldBytes(entry));
                if (more && firstKeysOnly) {
                    countRest(cursor);
                    break;
                }
            }
        }
        Deque<KeyValue> sorted = new ArrayDeque<>(worstFirst.size());
        while (!worstFirst.isEmpty()) {
            sorted.addFirst(worstFirst.remove());
        }
        // Each entry is released as it is passed on, so that it is not in memory twice.
        while (!sorted.isEmpty()) {
            out.accept(RangeOrder.forResponse(request, sorted.removeFirst()));
        }
    }

    /** Moves to the next key that passes the filters, and counts every key on the way. */
    private boolean nextMatch(KeyspaceView.KeyCursor cursor) {
        while (cursor.next()) {
            count++;
            if (!RangeOrder.filters(request) || matches(cursor.keyRecord())) {
                return true;
            }
        }
        return false;
    }

    private void countRest(KeyspaceView.KeyCursor cursor) {
        ByteString next = KeyRange.single(cursor.scopedKey()).end();
        ByteString end = keys().end();
        count += next.equals(end) ? 0 : view.count(new KeyRange(next, end), revision);
    }

    private KeyRange keys() {
        return KeySelection.range(request.getKey(), request.getRangeEnd());
    }

    private long size(ByteString key, KeyRecord found) {
        return (long) key.size() + (request.getKeysOnly() ? 0 : found.value().size());
    }

    private static long heldBytes(KeyValue entry) {
        return (long) entry.getKey().size() + entry.getValue().size() + RangeBudget.OBJECT_BYTES;
    }

    private boolean matches(KeyRecord found) {
        return isWithin(found.modRevision(), request.getMinModRevision(), request.getMaxModRevision())
                && isWithin(found.createRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }
}
