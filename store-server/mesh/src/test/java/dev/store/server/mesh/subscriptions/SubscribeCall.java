package dev.store.server.mesh.subscriptions;

import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.api.v1.WatchServicesRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;

/** A call of the multiplexed stream that queues the updates of each subscription. */
final class SubscribeCall extends ClientCall.Listener<SubscribeResponse> implements AutoCloseable {
    private final Map<Long, BlockingQueue<SubscriptionUpdate>> updates = new ConcurrentHashMap<>();
    private final CompletableFuture<StoreException> closed = new CompletableFuture<>();
    private final ClientCall<SubscribeRequest, SubscribeResponse> call;

    SubscribeCall(Channel channel) {
        call = channel.newCall(SubscriptionsGrpc.getSubscribeMethod(), CallOptions.DEFAULT);
        call.start(this, new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    static SubscriptionCommand.Builder command(long id) {
        return SubscriptionCommand.newBuilder().setId(id);
    }

    static SubscriptionCommand.Builder service(long id, String namespace, String name) {
        return command(id)
                .setServices(WatchServicesRequest.newBuilder()
                        .setNamespace(namespace)
                        .setService(name));
    }

    void send(SubscriptionCommand.Builder... commands) {
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder();
        Arrays.stream(commands).forEach(request::addCommands);
        call.sendMessage(request.build());
    }

    BlockingQueue<SubscriptionUpdate> of(long id) {
        return updates.computeIfAbsent(id, absent -> new LinkedBlockingQueue<>());
    }

    StoreException failure() throws InterruptedException, ExecutionException {
        return closed.get();
    }

    @Override
    public void onMessage(SubscribeResponse response) {
        response.getUpdatesList().forEach(update -> of(update.getId()).add(update));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        closed.complete(GrpcErrors.fromStatus(status, trailers, null));
    }

    @Override
    public void close() {
        call.cancel("the test is over", null);
    }
}
