package dev.store.bench.etcd;

import com.google.protobuf.ByteString;
import dev.store.bench.load.Connections;
import dev.store.bench.load.DataGenerator;
import dev.store.bench.load.LoadSettings;
import dev.store.bench.load.Operation;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;

/** The etcd key-value operations: puts, gets, ranges and transactions. */
final class EtcdKv {
    private static final int PAGE = 10_000;
    /**
     * A zero byte. It is the smallest key; as a range end it means unbounded; appended to a key it gives the next key.
     */
    private static final ByteString FIRST = ByteString.copyFrom(new byte[1]);

    private final Connections connections;
    private final LoadSettings settings;
    private final DataGenerator data;

    EtcdKv(Connections connections, LoadSettings settings) {
        this.connections = connections;
        this.settings = settings;
        this.data = new DataGenerator(settings);
    }

    Operation put() {
        return (client, done) -> connections.call(client, KVGrpc.getPutMethod(), put(data.nextKey()), done);
    }

    Operation get(boolean serializable) {
        return (client, done) -> connections.call(
                client,
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                        .setKey(data.nextKey())
                        .setSerializable(serializable)
                        .build(),
                done);
    }

    /**
     * Reads as many consecutive keys as the limit. The range ends at the last one, because etcd counts all keys up to
     * the range end.
     */
    Operation range() {
        long starts = Math.max(1, settings.keySpace() - settings.limit());
        return (client, done) -> {
            long first = ThreadLocalRandom.current().nextLong(starts);
            connections.call(
                    client,
                    KVGrpc.getRangeMethod(),
                    RangeRequest.newBuilder()
                            .setKey(data.key(first))
                            .setRangeEnd(data.key(first + settings.limit()))
                            .setLimit(settings.limit())
                            .build(),
                    done);
        };
    }

    /** Reads the next page of all keys, and starts over after the last page. Supports only one client. */
    Operation pages() {
        AtomicReference<ByteString> start = new AtomicReference<>(FIRST);
        return (client, done) -> connections.call(
                client,
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                        .setKey(start.get())
                        .setRangeEnd(FIRST)
                        .setLimit(PAGE)
                        .build(),
                (RangeResponse page) -> {
                    start.set(
                            page.getMore()
                                    ? page.getKvs(page.getKvsCount() - 1)
                                            .getKey()
                                            .concat(FIRST)
                                    : FIRST);
                    done.succeeded();
                },
                done);
    }

    /** Runs a transaction with a comparison that always succeeds, and alternating puts and gets of consecutive keys. */
    Operation txn() {
        return (client, done) -> {
            long first = ThreadLocalRandom.current().nextLong(settings.keySpace());
            TxnRequest.Builder txn = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder()
                            .setKey(data.key(first))
                            .setTarget(Compare.CompareTarget.VERSION)
                            .setResult(Compare.CompareResult.GREATER)
                            .setVersion(-1));
            for (int i = 0; i < settings.txnOps(); i++) {
                ByteString key = data.key((first + i) % settings.keySpace());
                txn.addSuccess(
                        i % 2 == 0
                                ? RequestOp.newBuilder().setRequestPut(put(key))
                                : RequestOp.newBuilder()
                                        .setRequestRange(
                                                RangeRequest.newBuilder().setKey(key)));
            }
            connections.call(client, KVGrpc.getTxnMethod(), txn.build(), done);
        };
    }

    /** Puts consecutive keys in one transaction. */
    CompletableFuture<?> putAll(long first, long last) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (long i = first; i < last; i++) {
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(data.key(i))));
        }
        return connections.request((int) (first % 997), KVGrpc.getTxnMethod(), txn.build());
    }

    private PutRequest put(ByteString key) {
        return PutRequest.newBuilder().setKey(key).setValue(data.value()).build();
    }
}
