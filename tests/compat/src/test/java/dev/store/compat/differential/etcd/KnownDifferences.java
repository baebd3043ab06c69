package dev.store.compat.differential.etcd;

import static dev.store.compat.differential.etcd.Requests.ZERO;
import static dev.store.compat.differential.etcd.Requests.bytes;
import static dev.store.compat.differential.etcd.Requests.delete;
import static dev.store.compat.differential.etcd.Requests.get;
import static dev.store.compat.differential.etcd.Requests.getAll;
import static dev.store.compat.differential.etcd.Requests.grant;
import static dev.store.compat.differential.etcd.Requests.op;
import static dev.store.compat.differential.etcd.Requests.put;
import static dev.store.compat.differential.etcd.Requests.txn;
import static dev.store.compat.differential.etcd.Requests.watch;
import static dev.store.compat.differential.etcd.Requests.watchAll;
import static dev.store.compat.differential.etcd.Requests.withFragments;

import dev.store.api.Limits;
import dev.store.compat.differential.FuzzSettings;
import dev.store.harness.Await;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.RangeRequest.SortOrder;
import io.etcd.jetcd.api.RangeRequest.SortTarget;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Demonstrates the known differences from etcd ({@code differences.txt}) in the KV, lease, watch and lock services,
 * except those that need large data.
 */
record KnownDifferences(KeyComparison servers) {
    void run() {
        ranges();
        transactions();
        leases();
        watches();
        locks();
    }

    private void locks() {
        servers.differs(
                "etcd-lock-error-code",
                server -> CallResult.of(() -> LockGrpc.newBlockingStub(server.channel())
                        .withDeadlineAfter(EtcdConnection.TIMEOUT)
                        .lock(lock(4711))));

        servers.prepare(grant(31, 3_600));
        servers.prepare(grant(32, 3_600));
        Future<?> onEtcd = expireWaiter(servers.real());
        Future<?> onStore = expireWaiter(servers.store());
        Await.until(EtcdConnection.TIMEOUT, "the end of the wait", onStore::isDone);
        servers.results().differs("etcd-lock-expired-waiter", "done", onEtcd.isDone(), onStore.isDone());
        // With the lock free, etcd's waiter fails too.
        servers.prepare(LeaseRevokeRequest.newBuilder().setID(31));
        Await.until(EtcdConnection.TIMEOUT, "the end of the wait on etcd", onEtcd::isDone);
    }

    /** Takes a lock with lease 31, lets lease 32 wait for it, and revokes lease 32. */
    private static Future<?> expireWaiter(EtcdConnection server) {
        LockGrpc.newBlockingStub(server.channel())
                .withDeadlineAfter(EtcdConnection.TIMEOUT)
                .lock(lock(31));
        long before = KeyComparison.revision(server);
        Future<?> waiter = LockGrpc.newFutureStub(server.channel()).lock(lock(32));
        Await.until(EtcdConnection.TIMEOUT, "the waiter's key", () -> KeyComparison.revision(server) > before);
        server.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(32).build());
        return waiter;
    }

    private static LockRequest lock(long lease) {
        return LockRequest.newBuilder().setName(bytes("lock")).setLease(lease).build();
    }

    private void ranges() {
        servers.same(put("k".repeat(Limits.KEY_BYTES), ""));
        servers.same(get("k".repeat(Limits.KEY_BYTES) + "\0").setRangeEnd(ZERO));
        servers.same(get("k").setRangeEnd(bytes("k".repeat(Limits.KEY_BYTES + 1))));
        servers.differs("etcd-key-length", put("k".repeat(Limits.KEY_BYTES + 1), ""));

        servers.prepare(grant(21, 3_600));
        servers.prepare(put("a", "").setLease(21));
        servers.differs("etcd-keys-only-lease", get("a").setKeysOnly(true));
        servers.prepare(LeaseRevokeRequest.newBuilder().setID(21));

        TxnRequest.Builder fill = txn();
        for (int i = 0; i < 40; i++) {
            fill.addSuccess(op(put("k" + i, Integer.toString(i % 3))));
        }
        servers.prepare(fill);
        servers.differs(
                "etcd-sort-ties", getAll().setSortTarget(SortTarget.VALUE).setSortOrder(SortOrder.ASCEND));

        servers.prepare(fill);
        servers.differs(
                "etcd-range-stream-sort-target",
                server -> CallResult.of(() -> KeyCalls.rangeStream(
                        server, getAll().setSortTarget(SortTarget.VALUE).build())));
    }

    private void transactions() {
        TxnRequest.Builder nested = txn(op(put("a", "")));
        for (int depth = 1; depth < Limits.ETCD_TXN_DEPTH; depth++) {
            nested = txn(op(nested));
        }
        servers.same(nested);
        servers.differs("etcd-txn-depth", txn(op(nested)));
        servers.differs("etcd-txn-past-read", txn(op(put("a", "")), op(get("a").setRevision(servers.revision()))));
        servers.differs("etcd-txn-duplicate-key", txn(op(delete("a").setRangeEnd(ZERO)), op(put("b", ""))));
        servers.differs("etcd-txn-duplicate-key", txn(op(txn(op(put("a", "")))), op(txn(op(delete("a"))))));
        Compare.Builder compare = Compare.newBuilder().setKey(bytes("a"));
        servers.differs("etcd-compare-enum", txn().addCompare(compare.clone().setResultValue(9)));
        servers.differs("etcd-compare-enum", txn().addCompare(compare.clone().setTargetValue(9)));
    }

    private void leases() {
        servers.differs("etcd-lease-ttl", grant(22, 1));
        servers.differs("etcd-lease-ttl", grant(23, Duration.ofDays(400).toSeconds()));
        servers.differs("etcd-lease-id", grant(-24, 3_600));
        servers.prepare(grant(25, 1_000));
        servers.differs("etcd-lease-order", server -> {
            String list = server.post("/v3/lease/leases", "{}").body();
            return list.indexOf("\"ID\":\"23\"") < list.indexOf("\"ID\":\"25\"");
        });
    }

    private void watches() {
        servers.differs("etcd-watch-fragments", server -> {
            try (WatchCall call = new WatchCall(server)) {
                call.create(withFragments(watchAll()));
                server.kv()
                        .txn(txn(op(put("a", 200_000)), op(put("b", 200_000))).build());
                return WatchCall.isFragment(call.next());
            }
        });
        if (FuzzSettings.isLong()) {
            servers.differs("etcd-watch-progress-interval", server -> {
                try (WatchCall call = new WatchCall(server)) {
                    call.create(watch("a").setProgressNotify(true));
                    return List.of(call.poll(Duration.ofSeconds(20)).isPresent());
                }
            });
        }
    }
}
