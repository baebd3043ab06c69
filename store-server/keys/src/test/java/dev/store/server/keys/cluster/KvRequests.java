package dev.store.server.keys.cluster;

import com.google.protobuf.ByteString;
import dev.store.api.Limits;
import dev.store.api.v1.KeySelector;
import dev.store.api.v1.KeySpan;
import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.Range;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;

/** Builds the requests of {@link OneNodeTest}. */
final class KvRequests {
    private KvRequests() {}

    static PutRequest put(ByteString key, ByteString value) {
        return PutRequest.newBuilder()
                .setPut(Put.newBuilder().setKey(key).setValue(value))
                .build();
    }

    static LeaseGrantRequest grant(long ttlMs) {
        return LeaseGrantRequest.newBuilder().setTtlMs(ttlMs).build();
    }

    static TxnRequest txn(int puts) {
        Txn.Builder txn = Txn.newBuilder();
        for (int i = 0; i < puts; i++) {
            txn.addThen(TxnOp.newBuilder().setPut(Put.newBuilder().setKey(key("txn/" + i))));
        }
        return TxnRequest.newBuilder().setTxn(txn).build();
    }

    static TxnRequest largeTxn() {
        Txn.Builder txn = Txn.newBuilder();
        for (int i = 0; i < 2; i++) {
            txn.addThen(TxnOp.newBuilder()
                    .setPut(Put.newBuilder().setKey(key("txn/" + i)).setValue(value(Limits.REQUEST_BYTES / 2))));
        }
        return TxnRequest.newBuilder().setTxn(txn).build();
    }

    static TxnRequest duplicate() {
        TxnOp.Builder put = TxnOp.newBuilder().setPut(Put.newBuilder().setKey(key("twice")));
        return TxnRequest.newBuilder()
                .setTxn(Txn.newBuilder().addThen(put).addThen(put))
                .build();
    }

    static RangeRequest range(KeySelector keys) {
        return range(keys, range -> {});
    }

    static RangeRequest range(KeySelector keys, java.util.function.Consumer<Range.Builder> more) {
        Range.Builder range = Range.newBuilder().setKeys(keys);
        more.accept(range);
        return RangeRequest.newBuilder().setRange(range).build();
    }

    static KeySelector prefix(String prefix) {
        return KeySelector.newBuilder().setPrefix(key(prefix)).build();
    }

    static KeySelector span(String start, String end) {
        return KeySelector.newBuilder()
                .setSpan(KeySpan.newBuilder().setStart(key(start)).setEnd(key(end)))
                .build();
    }

    static ByteString key(String key) {
        return ByteString.copyFromUtf8(key);
    }

    static ByteString value(int size) {
        return bytes(size);
    }

    static ByteString bytes(int size) {
        byte[] bytes = new byte[size];
        java.util.Arrays.fill(bytes, (byte) 'x');
        return ByteString.copyFrom(bytes);
    }
}
