package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.compact;
import static dev.store.compat.differential.etcd.Requests.deleteAll;
import static dev.store.compat.differential.etcd.Requests.get;
import static dev.store.compat.differential.etcd.Requests.put;

import com.google.protobuf.Message;
import dev.store.compat.differential.Comparison;
import java.util.List;
import java.util.function.Function;

/** Sends requests to etcd and to Store, which are kept at the same revision, and compares the results. */
final class KeyComparison implements AutoCloseable {
    private final EtcdConnection real;
    private final EtcdConnection store;
    private final Comparison comparison = Comparison.of("etcd");

    KeyComparison(EtcdConnection real, EtcdConnection store) {
        this.real = real;
        this.store = store;
    }

    EtcdConnection real() {
        return real;
    }

    EtcdConnection store() {
        return store;
    }

    Comparison results() {
        return comparison;
    }

    /** Requires equal responses or errors for a request of the KV or lease service. */
    boolean same(Message.Builder builder) {
        Message request = builder.build();
        return same(describe(request), server -> CallResult.of(() -> KeyCalls.send(server, request)));
    }

    boolean same(String step, Function<EtcdConnection, Object> call) {
        return comparison.same(step, call.apply(real), call.apply(store));
    }

    /** Requires the listed difference, and then brings both servers to the same state again. */
    void differs(String id, Message.Builder builder) {
        Message request = builder.build();
        differs(id, server -> CallResult.of(() -> KeyCalls.send(server, request)));
    }

    void differs(String id, Function<EtcdConnection, Object> call) {
        comparison.differs(id, id, call.apply(real), call.apply(store));
        reset();
    }

    /** Sends a request to both servers without comparing, for test data. */
    void prepare(Message.Builder request) {
        KeyCalls.send(real, request.build());
        KeyCalls.send(store, request.build());
    }

    long revision() {
        return revision(real);
    }

    /** Deletes all keys, brings both servers to the same revision, and compacts all history. */
    void reset() {
        long target = Math.max(revision(real), revision(store)) + 1;
        for (EtcdConnection server : List.of(real, store)) {
            while (revision(server) < target) {
                server.kv().put(put("padding", "").build());
            }
        }
        prepare(deleteAll());
        prepare(put("padding", ""));
        prepare(deleteAll());
        prepare(compact(revision()));
    }

    static long revision(EtcdConnection server) {
        return server.kv().range(get("any").build()).getHeader().getRevision();
    }

    static String describe(Message request) {
        return request.getDescriptorForType().getName() + " "
                + (request.getSerializedSize() > 10_000
                        ? request.getSerializedSize() + " bytes"
                        : CallResult.text(request));
    }

    @Override
    public void close() {
        comparison.close();
    }
}
