package dev.store.cli.demo;

import com.google.protobuf.ByteString;
import dev.store.api.v1.LockMode;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LocksGrpc;
import java.time.Duration;
import java.util.List;

/** The sample locks: an exclusive lock, a shared lock, a semaphore and an election. */
final class SampleLocks {
    private static final String SETTLEMENT = "payments/settlement";
    private static final String ELECTION = "orders/scheduler";

    /** The callers that queue behind the holders. A waiter exists only while its call is in flight. */
    static final List<LockRequest> WAITERS = List.of(
            request(SETTLEMENT, "payments-2").build(),
            request(SETTLEMENT, "payments-4").build(),
            candidate("orders-2", "198.51.100.23:9090"),
            candidate("orders-3", "203.0.113.24:9090"));

    private static final List<LockRequest> HOLDERS = List.of(
            request(SETTLEMENT, "payments-1").build(),
            candidate("orders-1", "192.0.2.22:9090"),
            reader("catalog-1"),
            reader("catalog-2"),
            permit("inventory-1"),
            permit("inventory-3"));

    private SampleLocks() {}

    static void fill(SampleCalls calls, long lease) {
        HOLDERS.forEach(holder -> lock(calls, holder, lease, Duration.ZERO));
    }

    static void lock(SampleCalls calls, LockRequest request, long lease, Duration wait) {
        calls.call(
                LocksGrpc.getLockMethod(),
                request.toBuilder()
                        .setNamespace(calls.namespace())
                        .setLeaseId(lease)
                        .setWaitMs(wait.toMillis())
                        .build());
    }

    private static LockRequest.Builder request(String name, String owner) {
        return LockRequest.newBuilder().setName(name).setOwner(owner);
    }

    private static LockRequest candidate(String owner, String address) {
        return request(ELECTION, owner)
                .setValue(ByteString.copyFromUtf8(address))
                .build();
    }

    private static LockRequest reader(String owner) {
        return request("catalog/search-index", owner)
                .setMode(LockMode.LOCK_MODE_SHARED)
                .build();
    }

    private static LockRequest permit(String owner) {
        return request("inventory/imports", owner)
                .setMode(LockMode.LOCK_MODE_PERMIT)
                .setPermits(3)
                .build();
    }
}
