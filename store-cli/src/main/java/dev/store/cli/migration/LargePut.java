package dev.store.cli.migration;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.cli.call.BlockingClient;
import dev.store.cli.call.Method;
import dev.store.server.compat.etcd.v3.Compare;
import dev.store.server.compat.etcd.v3.TxnRequest;
import dev.store.server.compat.etcd.v3.TxnResponse;

/** A conditional put through Store's etcd API, which accepts larger values than Store's own API. */
final class LargePut {
    private LargePut() {}

    /** Whether the request fits the limit. It holds the key twice. */
    static boolean fits(ByteString key, ByteString value) {
        return 2L * key.size() + value.size() + 256 <= Limits.REQUEST_BYTES;
    }

    /** Returns the revision of the write, or 0 if the key was not last written at the expected revision. */
    static long commit(BlockingClient store, ByteString key, ByteString value, long expectedRevision) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setModRevision(expectedRevision);
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(value);
        TxnResponse response = store.unary(
                new Method<>("/etcdserverpb.KV/Txn", TxnResponse.parser(), Method.Effect.WRITE), txn.build());
        return response.getSucceeded() ? response.getHeader().getRevision() : 0;
    }
}
