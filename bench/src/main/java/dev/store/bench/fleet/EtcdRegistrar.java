package dev.store.bench.fleet;

import dev.store.api.error.StoreException;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps a key under a lease. Like etcd's client, it has one keepalive stream, which it leaves only if the stream fails. */
final class EtcdRegistrar extends Registrar {
    private long lease;
    private @Nullable Call stream;

    EtcdRegistrar(Client client, Profile profile) {
        super(client, profile);
    }

    @Override
    void register() {
        client.call(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(profile.ttl().toSeconds()).build(),
                granted -> {
                    lease = granted.getID();
                    PutRequest put = PutRequest.newBuilder()
                            .setKey(EtcdKeys.instance(profile.service(), profile.id()))
                            .setValue(profile.instance().toByteString())
                            .setLease(lease)
                            .build();
                    client.retry(again -> client.attempt(
                            KVGrpc.getPutMethod(),
                            put,
                            response -> onRegistered(),
                            unlessLeaseIsGone(again, this::register)));
                });
    }

    @Override
    void sendHeartbeat() {
        if (stream == null) {
            stream = client.open(
                    LeaseGrpc.getLeaseKeepAliveMethod(),
                    response -> onHeartbeat(
                            LeaseKeepAliveResponse.parseFrom(response).getTTL() > 0),
                    error -> {
                        stream = null;
                        onFailure();
                    });
        }
        stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    }

    @Override
    void deregister(Runnable done) {
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(lease).build();
        client.retry(again -> client.attempt(
                LeaseGrpc.getLeaseRevokeMethod(), revoke, response -> done.run(), unlessLeaseIsGone(again, done)));
    }

    private static Consumer<StoreException> unlessLeaseIsGone(Consumer<StoreException> again, Runnable otherwise) {
        return error -> {
            if (String.valueOf(error.getMessage()).contains("lease not found")) {
                otherwise.run();
            } else {
                again.accept(error);
            }
        };
    }
}
