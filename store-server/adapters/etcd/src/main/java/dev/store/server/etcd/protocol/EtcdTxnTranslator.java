package dev.store.server.etcd.protocol;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.Compare.Operator;
import dev.store.api.v1.Delete;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.Put;
import dev.store.api.v1.Range;
import dev.store.api.v1.SortOrder;
import dev.store.api.v1.SortTarget;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.raft.keyspace.request.Requests;
import dev.store.raft.keyspace.request.TxnRules;
import dev.store.server.etcd.v3.Compare;
import dev.store.server.etcd.v3.DeleteRangeRequest;
import dev.store.server.etcd.v3.PutRequest;
import dev.store.server.etcd.v3.RangeRequest;
import dev.store.server.etcd.v3.RequestOp;
import dev.store.server.etcd.v3.TxnRequest;
import java.util.List;

/**
 * Translates etcd's puts, deletions and transactions into Store's. It validates them as etcd does and in the same
 * order, because the first violation decides the error (v3rpc/key.go in etcd).
 */
public final class EtcdTxnTranslator {
    private EtcdTxnTranslator() {}

    public static void check(RangeRequest range) {
        if (range.getKey().isEmpty()) {
            throw EtcdErrors.emptyKey();
        }
        if (range.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
            throw EtcdErrors.invalidSortOption();
        }
    }

    public static Put put(PutRequest request) {
        check(request);
        Put put = Put.newBuilder()
                .setKey(request.getKey())
                .setValue(request.getValue())
                .setLeaseId(request.getLease())
                .setReturnPrevious(request.getPrevKv())
                .setKeepValue(request.getIgnoreValue())
                .setKeepLease(request.getIgnoreLease())
                .build();
        Requests.put(put, TxnRules.ETCD);
        return put;
    }

    private static void check(PutRequest put) {
        if (put.getKey().isEmpty()) {
            throw EtcdErrors.emptyKey();
        }
        if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
            throw EtcdErrors.valueProvided();
        }
        if (put.getIgnoreLease() && put.getLease() != 0) {
            throw EtcdErrors.leaseProvided();
        }
    }

    public static Delete delete(DeleteRangeRequest request) {
        check(request);
        Delete delete = Delete.newBuilder()
                .setKeys(KeySelection.of(request.getKey(), request.getRangeEnd()))
                .setReturnPrevious(request.getPrevKv())
                .build();
        Requests.delete(delete);
        return delete;
    }

    private static void check(DeleteRangeRequest delete) {
        if (delete.getKey().isEmpty()) {
            throw EtcdErrors.emptyKey();
        }
    }

    /** Validates and translates a transaction. Store's own validation later covers what etcd does not check. */
    public static Txn txn(TxnRequest request) {
        check(request, Limits.TXN_OPERATIONS);
        return translated(request);
    }

    private static void check(TxnRequest txn, int budget) {
        int size = Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
        if (size > budget) {
            throw EtcdErrors.tooManyOperations();
        }
        for (Compare compare : txn.getCompareList()) {
            if (compare.getKey().isEmpty()) {
                throw EtcdErrors.emptyKey();
            }
        }
        for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
            for (RequestOp op : branch) {
                check(op, budget - size);
            }
        }
    }

    private static void check(RequestOp op, int budget) {
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> check(op.getRequestRange());
            case REQUEST_PUT -> check(op.getRequestPut());
            case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
            case REQUEST_TXN -> check(op.getRequestTxn(), budget);
            case REQUEST_NOT_SET -> throw EtcdErrors.emptyOperation();
        }
    }

    /** Whether the transaction consists only of serializable ranges, so that this member may serve it locally. */
    public static boolean isSerializable(TxnRequest txn) {
        return txn.getSuccessCount() + txn.getFailureCount() > 0
                && isSerializable(txn.getSuccessList())
                && isSerializable(txn.getFailureList());
    }

    private static boolean isSerializable(List<RequestOp> branch) {
        return branch.stream()
                .allMatch(op -> op.hasRequestRange() && op.getRequestRange().getSerializable());
    }

    /** A transaction with only the compares of the request. */
    public static Txn.Builder compares(TxnRequest request) {
        Txn.Builder txn = Txn.newBuilder();
        request.getCompareList().forEach(compare -> txn.addCompares(translated(compare)));
        return txn;
    }

    private static Txn translated(TxnRequest request) {
        Txn.Builder txn = compares(request);
        request.getSuccessList().forEach(op -> txn.addThen(translated(op)));
        request.getFailureList().forEach(op -> txn.addOtherwise(translated(op)));
        return txn.build();
    }

    private static TxnOp translated(RequestOp op) {
        TxnOp.Builder translated = TxnOp.newBuilder();
        switch (op.getRequestCase()) {
            case REQUEST_RANGE -> translated.setRange(range(op.getRequestRange()));
            case REQUEST_PUT -> translated.setPut(put(op.getRequestPut()));
            case REQUEST_DELETE_RANGE -> translated.setDelete(delete(op.getRequestDeleteRange()));
            case REQUEST_TXN -> translated.setTxn(translated(op.getRequestTxn()));
            case REQUEST_NOT_SET -> throw EtcdErrors.emptyOperation();
        }
        return translated.build();
    }

    private static Range range(RangeRequest request) {
        Range.Builder range = Range.newBuilder()
                .setKeys(KeySelection.of(request.getKey(), request.getRangeEnd()))
                .setMaxBytes(Limits.PAGE_BYTES)
                .setRevision(request.getRevision())
                .setCountOnly(request.getCountOnly())
                .setWithCount(true);
        if (RangeOrder.sortsFirstKeysOnly(request)) {
            // EtcdTxnResponses sorts these keys and applies the limit.
            return range.setLimit(request.getLimit() + 1)
                    .setKeysOnly(!RangeOrder.needsValues(request))
                    .build();
        }
        // A negative upper bound excludes every key, and so does a lower bound that no revision reaches.
        boolean none = request.getMaxModRevision() < 0 || request.getMaxCreateRevision() < 0;
        return range.setLimit(Math.max(0, request.getLimit()))
                .setKeysOnly(request.getKeysOnly())
                .setSortBy(sortTarget(request))
                .setSortOrder(
                        request.getSortOrder() == RangeRequest.SortOrder.DESCEND
                                ? SortOrder.SORT_ORDER_DESCENDING
                                : SortOrder.SORT_ORDER_ASCENDING)
                .setMinModRevision(none ? Long.MAX_VALUE : Math.max(0, request.getMinModRevision()))
                .setMaxModRevision(Math.max(0, request.getMaxModRevision()))
                .setMinCreateRevision(Math.max(0, request.getMinCreateRevision()))
                .setMaxCreateRevision(Math.max(0, request.getMaxCreateRevision()))
                .build();
    }

    private static SortTarget sortTarget(RangeRequest request) {
        return switch (request.getSortTarget()) {
            case KEY -> SortTarget.SORT_TARGET_KEY;
            case VERSION -> SortTarget.SORT_TARGET_VERSION;
            case CREATE -> SortTarget.SORT_TARGET_CREATE_REVISION;
            case MOD -> SortTarget.SORT_TARGET_MOD_REVISION;
            case VALUE -> SortTarget.SORT_TARGET_VALUE;
            case UNRECOGNIZED -> throw EtcdErrors.invalidSortOption();
        };
    }

    private static dev.store.api.v1.Compare translated(Compare compare) {
        dev.store.api.v1.Compare.Builder translated = dev.store.api.v1.Compare.newBuilder()
                .setKeys(KeySelection.of(compare.getKey(), compare.getRangeEnd()))
                .setOperator(operator(compare));
        switch (compare.getTarget()) {
            case VERSION -> translated.setVersion(number(compare, compare.getVersion(), translated));
            case CREATE -> translated.setCreateRevision(number(compare, compare.getCreateRevision(), translated));
            case MOD -> translated.setModRevision(number(compare, compare.getModRevision(), translated));
            case LEASE -> translated.setLeaseId(number(compare, compare.getLease(), translated));
            // An unset value is an empty value.
            case VALUE -> translated.setValue(compare.getValue());
            case UNRECOGNIZED ->
                throw EtcdErrors.invalid("compare.target: " + compare.getTargetValue() + " (expected: 0 to 4)");
        }
        return translated.build();
    }

    private static Operator operator(Compare compare) {
        return switch (compare.getResult()) {
            case EQUAL -> Operator.OPERATOR_EQUAL;
            case GREATER -> Operator.OPERATOR_GREATER;
            case LESS -> Operator.OPERATOR_LESS;
            case NOT_EQUAL -> Operator.OPERATOR_NOT_EQUAL;
            case UNRECOGNIZED ->
                throw EtcdErrors.invalid("compare.result: " + compare.getResultValue() + " (expected: 0 to 3)");
        };
    }

    /**
     * The number to compare with. Versions, revisions and lease ids are never negative, so a compare with a negative
     * number is rewritten as one that always or never holds.
     */
    private static long number(Compare compare, long wanted, dev.store.api.v1.Compare.Builder translated) {
        if (wanted < 0) {
            boolean holds = compare.getResult() == Compare.CompareResult.GREATER
                    || compare.getResult() == Compare.CompareResult.NOT_EQUAL;
            translated.setOperator(holds ? Operator.OPERATOR_GREATER_OR_EQUAL : Operator.OPERATOR_LESS);
            return 0;
        }
        return wanted;
    }

    /** A compare on the create revision of a key; 0 means that the key does not exist. */
    public static dev.store.api.v1.Compare createdAt(ByteString key, long revision) {
        return createdAt(KeySelector.newBuilder().setKey(key), revision);
    }

    /** A compare that holds if no key has the prefix. A missing key has create revision 0. */
    public static dev.store.api.v1.Compare noneOf(ByteString prefix) {
        return createdAt(KeySelector.newBuilder().setPrefix(prefix), 0);
    }

    private static dev.store.api.v1.Compare createdAt(KeySelector.Builder keys, long revision) {
        return dev.store.api.v1.Compare.newBuilder()
                .setKeys(keys)
                .setOperator(Operator.OPERATOR_EQUAL)
                .setCreateRevision(revision)
                .build();
    }
}
