package dev.store.compat.differential.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.List;

/** Builders for etcd's requests. Fields that jetcd's messages lack are set as unknown fields, which is the same on the wire. */
final class Requests {
    static final ByteString ZERO = bytes("\0");

    private static final int WATCH_ID_FIELD = 7;
    private static final int FRAGMENT_FIELD = 8;

    private Requests() {}

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static PutRequest.Builder put(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
    }

    static PutRequest.Builder put(String key, int valueBytes) {
        return put(key, "v".repeat(valueBytes));
    }

    static RangeRequest.Builder get(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key));
    }

    static RangeRequest.Builder getAll() {
        return get("\0").setRangeEnd(ZERO);
    }

    static DeleteRangeRequest.Builder delete(String key) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(key));
    }

    static DeleteRangeRequest.Builder deleteAll() {
        return delete("\0").setRangeEnd(ZERO);
    }

    static CompactionRequest.Builder compact(long revision) {
        return CompactionRequest.newBuilder().setRevision(revision);
    }

    static LeaseGrantRequest.Builder grant(long id, long ttlSeconds) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds);
    }

    static TxnRequest.Builder txn(RequestOp... success) {
        return TxnRequest.newBuilder().addAllSuccess(List.of(success));
    }

    static RequestOp op(PutRequest.Builder put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    static RequestOp op(RangeRequest.Builder range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    static RequestOp op(DeleteRangeRequest.Builder delete) {
        return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
    }

    static RequestOp op(TxnRequest.Builder txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    static WatchCreateRequest.Builder watch(String key) {
        return WatchCreateRequest.newBuilder().setKey(bytes(key));
    }

    static WatchCreateRequest.Builder watchAll() {
        return watch("").setRangeEnd(ZERO);
    }

    static WatchCreateRequest.Builder withId(WatchCreateRequest.Builder watch, long id) {
        return watch.mergeUnknownFields(number(WATCH_ID_FIELD, id));
    }

    static WatchCreateRequest.Builder withFragments(WatchCreateRequest.Builder watch) {
        return watch.mergeUnknownFields(number(FRAGMENT_FIELD, 1));
    }

    static UnknownFieldSet number(int field, long value) {
        return UnknownFieldSet.newBuilder()
                .mergeVarintField(field, Math.toIntExact(value))
                .build();
    }
}
