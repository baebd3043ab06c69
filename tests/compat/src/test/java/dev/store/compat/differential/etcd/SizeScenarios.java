package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.bytes;
import static dev.store.compat.differential.etcd.Requests.deleteAll;
import static dev.store.compat.differential.etcd.Requests.get;
import static dev.store.compat.differential.etcd.Requests.getAll;
import static dev.store.compat.differential.etcd.Requests.grant;
import static dev.store.compat.differential.etcd.Requests.op;
import static dev.store.compat.differential.etcd.Requests.put;
import static dev.store.compat.differential.etcd.Requests.txn;

import com.google.protobuf.Message;
import dev.store.api.Limits;
import dev.store.compat.differential.FuzzSettings;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Scenarios with large values and large ranges. Results are compared by their digests. */
record SizeScenarios(KeyComparison servers) {
    private static final int VALUE_BYTES = 1_500_000;

    void run() {
        largeValues();
        largeRanges();
        manyKeys();
        if (FuzzSettings.isLong()) {
            fill(100);
            servers.differs("etcd-range-size", digestOf(getAll()));
            fill(32);
            TxnRequest.Builder rewrite = txn();
            for (int i = 0; i < 32; i++) {
                rewrite.addSuccess(op(put("k" + i, "").setIgnoreValue(true)));
            }
            servers.differs("etcd-write-size", rewrite);
        }
    }

    private void largeValues() {
        same(put("a", Limits.REQUEST_BYTES - 64));
        same(txn(op(put("a", 1_300_000).setPrevKv(true)), op(get("a"))));
        same(put("a", Limits.REQUEST_BYTES));
        fill(10);
        same(txn(op(getAll())));
        same(txn(op(getAll()), op(put("b", ""))));
        same(deleteAll().setPrevKv(true));
        servers.differs("etcd-request-size", put("a", 3 << 20));
    }

    private void largeRanges() {
        fill(Limits.ETCD_RANGE_BYTES / VALUE_BYTES + 3);
        same(getAll());
        same(getAll().setSortOrder(RangeRequest.SortOrder.DESCEND).setLimit(1));
        servers.same("RangeStream", server -> digest(() -> KeyCalls.rangeStream(server, getAll().build())));
        servers.same("all pages", SizeScenarios::pageThrough);
        Function<EtcdConnection, Object> page =
                server -> server.kv().range(getAll().setLimit(10_000).build()).getMore();
        servers.results().differs("etcd-range-page", "page", page.apply(servers.real()), page.apply(servers.store()));
        servers.differs("etcd-write-result-size", digestOf(deleteAll().setPrevKv(true)));
    }

    private void manyKeys() {
        servers.prepare(grant(55, 3_600));
        for (int first = 0; first < Limits.LEASE_KEYS; first += 125) {
            TxnRequest.Builder txn = txn();
            for (int i = first; i < first + 125; i++) {
                txn.addSuccess(op(put("k" + i, "").setLease(55)));
            }
            servers.prepare(txn);
        }
        same(txn(op(put("k", "")), op(getAll())));
        same(txn(op(getAll().setLimit(20_000))));
        servers.differs("etcd-lease-keys", put("one more", "").setLease(55));
        servers.prepare(LeaseRevokeRequest.newBuilder().setID(55));
    }

    /** Reads as Kubernetes does: with a large limit, and on from the last key while there is more. */
    private static List<Integer> pageThrough(EtcdConnection server) {
        List<Integer> digests = new ArrayList<>();
        RangeRequest.Builder next = getAll().setLimit(10_000);
        RangeResponse page;
        do {
            page = server.kv().range(next.build());
            for (KeyValue entry : page.getKvsList()) {
                digests.add(entry.hashCode());
                next.setKey(entry.getKey().concat(bytes("\0")));
            }
            next.setRevision(page.getHeader().getRevision());
        } while (page.getMore());
        return digests;
    }

    private void fill(int keys) {
        for (int i = 0; i < keys; i++) {
            servers.prepare(put("k" + i, VALUE_BYTES + i));
        }
    }

    private void same(Message.Builder request) {
        servers.same(KeyComparison.describe(request.build()), digestOf(request));
    }

    private static Function<EtcdConnection, Object> digestOf(Message.Builder request) {
        return server -> digest(() -> KeyCalls.send(server, request.build()));
    }

    private static String digest(Supplier<Message> call) {
        try {
            Message response = CallResult.normalized(call.get());
            return response.getSerializedSize() + " bytes with hash " + response.hashCode();
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
