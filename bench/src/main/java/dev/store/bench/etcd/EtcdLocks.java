package dev.store.bench.etcd;

import com.google.protobuf.ByteString;
import dev.store.bench.load.Connections;
import dev.store.bench.load.LatencyRecorder;
import dev.store.bench.load.LockGrantTimer;
import dev.store.bench.load.Operation;
import dev.store.bench.load.Workload;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.util.List;

/**
 * The etcd lock workload. Each client has a lease, and repeatedly locks and unlocks either its own lock or a contended
 * one.
 */
final class EtcdLocks implements Workload {
    private final Connections connections;
    private final int clients;
    private final boolean contended;
    private final LockGrantTimer grantTimer;
    private List<Long> leases = List.of();

    EtcdLocks(Connections connections, int clients, boolean contended, LatencyRecorder timings) {
        this.connections = connections;
        this.clients = clients;
        this.contended = contended;
        this.grantTimer = new LockGrantTimer(timings, contended);
    }

    @Override
    public String name() {
        return contended ? "lock-contended" : "lock";
    }

    @Override
    public void prepare() {
        leases = new EtcdLeases(connections).grantEach(clients, EtcdLeases.LONG_TTL_SECONDS);
    }

    @Override
    public Operation operation() {
        return (client, done) -> {
            LockRequest request = LockRequest.newBuilder()
                    .setName(ByteString.copyFromUtf8(contended ? "bench/one" : "bench/" + client))
                    .setLease(leases.get(client))
                    .build();
            long requestedNanos = System.nanoTime();
            connections.call(
                    client,
                    LockGrpc.getLockMethod(),
                    request,
                    (LockResponse held) -> {
                        grantTimer.granted(requestedNanos);
                        unlock(client, held, done);
                    },
                    done);
        };
    }

    private void unlock(int client, LockResponse held, Operation.Callback done) {
        grantTimer.releasing();
        connections.call(
                client,
                LockGrpc.getUnlockMethod(),
                UnlockRequest.newBuilder().setKey(held.getKey()).build(),
                done);
    }

    @Override
    public void close() {
        // The leases expire by themselves.
    }
}
