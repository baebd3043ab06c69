package dev.store.server.keys.kv;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnOpResult;
import dev.store.api.v1.TxnResponse;
import dev.store.api.v1.TxnResult;
import dev.store.raft.keyspace.KeyRecord;
import dev.store.raft.keyspace.Scope;
import dev.store.server.kernel.grpc.ResponseHeaders;
import dev.store.server.kernel.read.Reads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A transaction that only gets a few keys. Like a get, it is usually served from the cache, without a snapshot or another thread. */
record MultiGet(List<ByteString> keys) {
    /** The largest values of this many keys stay below the limit of a result. */
    private static final int MAX_KEYS = 3;

    /** Returns null for any other transaction. */
    static @Nullable MultiGet of(Txn txn) {
        if (txn.getComparesCount() + txn.getRequiredLocksCount() + txn.getOtherwiseCount() > 0
                || txn.getThenCount() == 0
                || txn.getThenCount() > MAX_KEYS) {
            return null;
        }
        List<ByteString> keys = new ArrayList<>(txn.getThenCount());
        for (TxnOp op : txn.getThenList()) {
            Range range = op.getRange();
            if (!range.getKeys().hasKey()
                    || !range.equals(Range.newBuilder().setKeys(range.getKeys()).build())) {
                return null;
            }
            keys.add(range.getKeys().getKey());
        }
        return new MultiGet(keys);
    }

    CompletableFuture<TxnResponse> read(Reads reads, ResponseHeaders headers, String namespace, ReadOptions options) {
        Scope scope = Scope.user(namespace);
        return reads.newest(Lists.transform(keys, scope::key), options).thenApply(found -> {
            long revision = found.getFirst().revision();
            TxnResult.Builder result = TxnResult.newBuilder().setSucceeded(true);
            for (int i = 0; i < keys.size(); i++) {
                RangeResult.Builder range = RangeResult.newBuilder().setRevision(revision);
                KeyRecord stored = found.get(i).keyRecord();
                if (stored != null) {
                    range.addEntries(stored.toKeyValue(keys.get(i), true)).setCount(1);
                }
                result.addResults(TxnOpResult.newBuilder().setRange(range));
            }
            return TxnResponse.newBuilder()
                    .setHeader(headers.at(revision))
                    .setResult(result)
                    .build();
        });
    }
}
