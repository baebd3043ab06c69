package dev.store.raft.keyspace.request;

import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeResult;
import dev.store.raft.keyspace.KeyRange;
import dev.store.raft.keyspace.Scope;
import dev.store.raft.keyspace.mvcc.RecordSource;

/** Evaluates a range in a write under {@link TxnRules#ETCD}. Only the request's own limit may shorten the result. */
public final class EtcdRangeEvaluator {
    private EtcdRangeEvaluator() {}

    public static RangeResult evaluate(RecordSource records, Scope scope, Range range, long revision, int divisor) {
        KeyRange keys = Requests.range(scope, range.getKeys());
        if (range.getCountOnly()) {
            return RangeResult.newBuilder()
                    .setCount(records.count(keys))
                    .setRevision(revision)
                    .build();
        }
        int maxEntries = Limits.SORTED_ENTRIES / divisor;
        int maxBytes = TxnRules.ETCD.resultBytes(divisor);
        long wanted = range.getLimit() == 0 ? Long.MAX_VALUE : range.getLimit();
        Range bounded = range.toBuilder()
                .setLimit(Math.min(wanted, maxEntries))
                .setMaxBytes(maxBytes)
                .setWithCount(false)
                .build();
        RangeResult page = RangeEvaluator.evaluate(records, scope, bounded, revision, true, divisor);
        if (page.getMore() && page.getEntriesCount() < wanted) {
            throw new StoreException(
                    ErrorCode.RESULT_TOO_LARGE,
                    "request_range: the result exceeds " + maxEntries + " keys or "
                            + maxBytes + " bytes, and nothing was changed;"
                            + " set a limit, or read the range in a transaction without writes");
        }
        boolean isAllKeys = !page.getMore() && !RangeEvaluator.filters(range);
        return page.toBuilder()
                .clearContinuation()
                .setCount(isAllKeys ? page.getEntriesCount() : records.count(keys))
                .build();
    }
}
