package dev.store.server.etcd.kv;

import dev.store.api.v1.DeleteResult;
import dev.store.api.v1.PutResult;
import dev.store.api.v1.RangeResult;
import dev.store.api.v1.TxnOpResult;
import dev.store.api.v1.TxnResult;
import dev.store.server.etcd.protocol.EtcdHeaders;
import dev.store.server.etcd.protocol.EtcdKeyValues;
import dev.store.server.etcd.protocol.RangeOrder;
import dev.store.server.etcd.v3.DeleteRangeResponse;
import dev.store.server.etcd.v3.KeyValue;
import dev.store.server.etcd.v3.PutResponse;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RangeResponse;
import dev.store.server.etcd.v3.RequestOp;
import dev.store.server.etcd.v3.ResponseHeader;
import dev.store.server.etcd.v3.ResponseOp;
import dev.store.server.etcd.v3.TxnRequest;
import dev.store.server.etcd.v3.TxnResponse;
import java.util.List;
import java.util.stream.Stream;

/** Translates the results of puts, deletions and transactions into etcd's responses. */
final class EtcdTxnResponses {
    private final long before;
    private final long after;
    private boolean changed;

    /**
     * Starts the translation of one transaction.
     *
     * @param after the revision after the transaction was applied
     */
    private EtcdTxnResponses(TxnResult result, long after) {
        this.after = after;
        this.before = changes(result) ? after - 1 : after;
    }

    static PutResponse put(PutResult result, ResponseHeader header) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        if (result.hasPrevious()) {
            response.setPrevKv(EtcdKeyValues.of(result.getPrevious()));
        }
        return response.build();
    }

    static DeleteRangeResponse delete(DeleteResult result, ResponseHeader header) {
        DeleteRangeResponse.Builder response =
                DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(result.getDeleted());
        result.getPreviousList().forEach(entry -> response.addPrevKvs(EtcdKeyValues.of(entry)));
        return response.build();
    }

    static TxnResponse txn(TxnRequest request, TxnResult result, long revision, ResponseHeader header) {
        return new EtcdTxnResponses(result, revision).translate(request, result, header);
    }

    private TxnResponse translate(TxnRequest request, TxnResult result, ResponseHeader header) {
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(header).setSucceeded(result.getSucceeded());
        List<RequestOp> branch = result.getSucceeded() ? request.getSuccessList() : request.getFailureList();
        for (int i = 0; i < branch.size(); i++) {
            response.addResponses(translate(branch.get(i), result.getResults(i)));
        }
        return response.build();
    }

    private ResponseOp translate(RequestOp op, TxnOpResult result) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        switch (result.getResultCase()) {
            case PUT -> {
                changed = true;
                response.setResponsePut(put(result.getPut(), header()));
            }
            case DELETE -> {
                changed |= result.getDelete().getDeleted() > 0;
                response.setResponseDeleteRange(delete(result.getDelete(), header()));
            }
            case RANGE -> response.setResponseRange(range(op.getRequestRange(), result.getRange(), header()));
            // etcd leaves the header of a nested transaction empty.
            case TXN ->
                response.setResponseTxn(
                        translate(op.getRequestTxn(), result.getTxn(), ResponseHeader.getDefaultInstance()));
            case RESULT_NOT_SET -> throw new IllegalStateException("txn result: none for " + op.getRequestCase());
        }
        return response.build();
    }

    /** The header for the current operation, whose revision rises with the transaction's first write. */
    private ResponseHeader header() {
        return EtcdHeaders.inner(changed ? after : before);
    }

    private static RangeResponse range(RangeRequest request, RangeResult result, ResponseHeader header) {
        long limit = RangeOrder.limit(request);

        Stream<KeyValue> entries = result.getEntriesList().stream().map(EtcdKeyValues::of);
        if (RangeOrder.sortsFirstKeysOnly(request)) {
            entries = entries.sorted(RangeOrder.of(request))
                    .limit(limit)
                    .map(entry -> RangeOrder.forResponse(request, entry));
        }
        return RangeResponse.newBuilder()
                .setHeader(header)
                .addAllKvs(entries.toList())
                .setCount(result.getCount())
                .setMore(result.getMore() || result.getEntriesCount() > limit)
                .build();
    }

    private static boolean changes(TxnResult result) {
        for (TxnOpResult op : result.getResultsList()) {
            if (op.hasPut()
                    || (op.hasDelete() && op.getDelete().getDeleted() > 0)
                    || (op.hasTxn() && changes(op.getTxn()))) {
                return true;
            }
        }
        return false;
    }
}
