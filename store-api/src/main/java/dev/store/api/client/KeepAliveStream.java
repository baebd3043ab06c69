package dev.store.api.client;

import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseKeepAliveResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;

/** A bidirectional stream of lease keepalives. Used only within the synchronization context of {@link LeaseRenewer}. */
final class KeepAliveStream extends ClientCall.Listener<LeaseKeepAliveResponse> {
    private final LeaseRenewer keepAlives;
    private final Endpoint endpoint;
    private final Connection channel;
    private final ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;
    private volatile Runnable unregister = () -> {};

    KeepAliveStream(LeaseRenewer keepAlives, Endpoint endpoint) {
        this.keepAlives = keepAlives;
        this.endpoint = endpoint;
        this.channel = endpoint.channel();
        this.call = channel.newCall(LeaseGrpc.getKeepAliveMethod(), CallOptions.DEFAULT);
    }

    void open() {
        unregister = channel.onLeave(why -> keepAlives.context().execute(() -> keepAlives.moved(this)));
        call.start(this, new Metadata());
        call.request(4);
    }

    Endpoint endpoint() {
        return endpoint;
    }

    Connection channel() {
        return channel;
    }

    void send(LeaseKeepAliveRequest request) {
        call.sendMessage(request);
    }

    void close() {
        call.cancel("closed by the client", null);
    }

    @Override
    public void onMessage(LeaseKeepAliveResponse response) {
        call.request(1);
        keepAlives.context().execute(() -> keepAlives.onResponse(this, response));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        unregister.run();
        StoreException cause = StatusTranslator.of(
                status, trailers, call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), endpoint);
        keepAlives.context().execute(() -> keepAlives.ended(this, cause));
    }
}
