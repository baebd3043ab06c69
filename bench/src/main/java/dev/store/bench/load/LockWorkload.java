package dev.store.bench.load;

import dev.store.api.v1.LeaseGrantRequest;
import dev.store.api.v1.LeaseGrantResponse;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.UnlockRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The lock workload. Each client has a lease, and repeatedly locks and unlocks either its own lock or a contended one.
 * Each cycle counts as an operation, and each grant as an event ({@link LockGrantTimer}).
 */
final class LockWorkload implements Workload {
    private static final long TTL_MILLIS = 3_600_000;
    private static final long WAIT_MILLIS = 600_000;

    private final Connections connections;
    private final int clients;
    private final boolean contended;
    private final LockGrantTimer grantTimer;
    private final List<Long> leases = new ArrayList<>();

    LockWorkload(Connections connections, int clients, boolean contended, LatencyRecorder timings) {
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
        List<CompletableFuture<LeaseGrantResponse>> granted = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            granted.add(connections.request(
                    client,
                    LeaseGrpc.getGrantMethod(),
                    LeaseGrantRequest.newBuilder().setTtlMs(TTL_MILLIS).build()));
        }
        granted.forEach(grant -> leases.add(grant.join().getLeaseId()));
    }

    @Override
    public Operation operation() {
        return this::cycle;
    }

    private void cycle(int client, Operation.Callback done) {
        String name = contended ? "bench/one" : "bench/" + client;
        long requestedNanos = System.nanoTime();
        connections.call(
                client,
                LocksGrpc.getLockMethod(),
                LockRequest.newBuilder()
                        .setName(name)
                        .setOwner("client-" + client)
                        .setLeaseId(leases.get(client))
                        .setWaitMs(WAIT_MILLIS)
                        .build(),
                held -> {
                    grantTimer.granted(requestedNanos);
                    unlock(client, name, held, done);
                },
                done);
    }

    private void unlock(int client, String name, LockResponse held, Operation.Callback done) {
        grantTimer.releasing();
        connections.call(
                client,
                LocksGrpc.getUnlockMethod(),
                UnlockRequest.newBuilder()
                        .setName(name)
                        .setOwner("client-" + client)
                        .setLeaseId(held.getLeaseId())
                        .setToken(held.getToken())
                        .build(),
                done);
    }

    @Override
    public void close() {
        // The leases expire by themselves.
    }
}
