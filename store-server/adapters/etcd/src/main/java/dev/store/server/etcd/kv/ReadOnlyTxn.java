package dev.store.server.etcd.kv;

import dev.store.api.v1.Txn;
import dev.store.raft.keyspace.KeyspaceView;
import dev.store.raft.keyspace.ScopedKey;
import dev.store.server.etcd.protocol.EtcdErrors;
import dev.store.server.etcd.protocol.EtcdTxnTranslator;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RequestOp;
import dev.store.server.etcd.v3.ResponseHeader;
import dev.store.server.etcd.v3.ResponseOp;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.etcd.v3.TxnResponse;

/** Evaluates a validated read-only transaction on a snapshot of the keyspace. Its ranges share one memory budget. */
record ReadOnlyTxn(KeyspaceView view, RangeBudget budget) {
    TxnResponse evaluate(TxnRequest request, ResponseHeader header) {
        Txn compares = EtcdTxnTranslator.compares(request).build();
        boolean succeeded =
                view.readOnlyTxn(ScopedKey.DEFAULT_NAMESPACE, compares).getSucceeded();
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(header).setSucceeded(succeeded);
        for (RequestOp op : succeeded ? request.getSuccessList() : request.getFailureList()) {
            response.addResponses(evaluate(op));
        }
        return response.build();
    }

    private ResponseOp.Builder evaluate(RequestOp op) {
        if (op.hasRequestTxn()) {
            // etcd leaves the header of a nested transaction empty.
            return ResponseOp.newBuilder()
                    .setResponseTxn(evaluate(op.getRequestTxn(), ResponseHeader.getDefaultInstance()));
        }
        RangeRequest range = op.getRequestRange();
        // Only in a transaction does etcd compare a negative revision with its compaction revision, which starts at -1.
        if (range.getRevision() < (view.compactRevision() == 0 ? -1 : 0)) {
            throw EtcdErrors.compacted();
        }
        return ResponseOp.newBuilder().setResponseRange(RangeReads.inTransaction(view, range, budget));
    }
}
