package dev.store.bench.etcd;

import com.google.protobuf.ByteString;
import dev.store.bench.load.Connections;
import dev.store.bench.load.Operation;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The etcd lease operations: grants, and service registrations under a lease. */
final class EtcdLeases {
    static final long LONG_TTL_SECONDS = 3_600;
    private static final long REGISTRATION_TTL_SECONDS = 30;
    /** About the size of an instance with an address, ports, a version and labels. */
    private static final ByteString RECORD = ByteString.copyFrom(new byte[200]);

    private final Connections connections;

    EtcdLeases(Connections connections) {
        this.connections = connections;
    }

    Operation grant() {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(LONG_TTL_SECONDS).build();
        return (client, done) -> connections.call(client, LeaseGrpc.getLeaseGrantMethod(), request, done);
    }

    /** Registers the client under a new lease, and deregisters it by revoking the lease. */
    Operation register() {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(REGISTRATION_TTL_SECONDS).build();
        return (client, done) -> connections.call(
                client, LeaseGrpc.getLeaseGrantMethod(), request, granted -> put(client, granted, done), done);
    }

    private void put(int client, LeaseGrantResponse granted, Operation.Callback done) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("services/cycle-" + client % 16 + "/" + client))
                .setValue(RECORD)
                .setLease(granted.getID())
                .build();
        connections.call(
                client,
                KVGrpc.getPutMethod(),
                put,
                (PutResponse response) -> revoke(client, granted.getID(), done),
                done);
    }

    private void revoke(int client, long lease, Operation.Callback done) {
        connections.call(
                client,
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(lease).build(),
                done);
    }

    /** Grants one lease to each client, and returns the lease ids. */
    List<Long> grantEach(int clients, long ttlSeconds) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
        List<CompletableFuture<LeaseGrantResponse>> granted = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            granted.add(connections.request(client, LeaseGrpc.getLeaseGrantMethod(), request));
        }
        return granted.stream().map(grant -> grant.join().getID()).toList();
    }
}
