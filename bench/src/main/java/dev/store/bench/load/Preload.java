package dev.store.bench.load;

import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.Txn;
import dev.store.api.v1.TxnOp;
import dev.store.api.v1.TxnRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** Loads many keys quickly, with several transactions in flight. */
public final class Preload {
    private static final int PUTS = 100;
    private static final int IN_FLIGHT = 16;

    private Preload() {}

    /** Puts consecutive keys in one transaction. */
    @FunctionalInterface
    public interface Batch {
        /** Puts the keys from {@code first}, inclusive, to {@code last}, exclusive. */
        CompletableFuture<?> put(long first, long last);
    }

    /** Puts each of the first {@code keys} keys once, and waits until all are acknowledged. */
    public static void run(long keys, Batch batch) {
        Deque<CompletableFuture<?>> running = new ArrayDeque<>();
        for (long first = 0; first < keys; first += PUTS) {
            if (running.size() == IN_FLIGHT) {
                running.remove().join();
            }
            running.add(batch.put(first, Math.min(keys, first + PUTS)));
        }
        running.forEach(CompletableFuture::join);
    }

    /** Loads the keys through Store's own API. */
    public static void run(Connections connections, DataGenerator data, long keys) {
        run(keys, (first, last) -> {
            Txn.Builder txn = Txn.newBuilder();
            for (long i = first; i < last; i++) {
                txn.addThen(TxnOp.newBuilder()
                        .setPut(Put.newBuilder().setKey(data.key(i)).setValue(data.value())));
            }
            return connections.request(
                    (int) (first / PUTS % 1_000),
                    KVGrpc.getTxnMethod(),
                    TxnRequest.newBuilder().setTxn(txn).build());
        });
    }
}
