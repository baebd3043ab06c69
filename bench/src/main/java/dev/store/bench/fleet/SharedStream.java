package dev.store.bench.fleet;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.SubscriptionError;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.SubscriptionsGrpc;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.WatchServicesRequest;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** One call of {@code Subscriptions.Subscribe}. To its owner, each subscription looks like a call of the method that it stands for. */
final class SharedStream implements Call.Factory {
    /** As in the Java client, commands within this time share a request. */
    private static final Duration LINGER = Duration.ofMillis(1);

    private final Client client;
    private final int member;
    private final Client.MemberCall call;
    private final Map<Long, Subscription> subscriptions = new HashMap<>();
    private final SubscribeRequest.Builder unsent = SubscribeRequest.newBuilder();
    private long lastId;

    SharedStream(Client client) {
        this.client = client;
        member = client.member();
        call = client.open(
                SubscriptionsGrpc.getSubscribeMethod(),
                response -> Fields.forEach(response, SubscribeResponse.UPDATES_FIELD_NUMBER, this::receive),
                error -> {
                    subscriptions.values().forEach(subscription -> subscription.onFailure.accept(error));
                    subscriptions.clear();
                });
    }

    /** Whether the stream is open, and leads to the member that the client now prefers. */
    boolean acceptsSubscriptions() {
        return !subscriptions.isEmpty() && member == client.member();
    }

    @Override
    public Call open(MethodDescriptor<?, ?> method, Call.Receiver receiver, Consumer<StoreException> onFailure) {
        Subscription subscription = new Subscription(++lastId, receiver, onFailure);
        subscriptions.put(lastId, subscription);
        return subscription;
    }

    private void receive(ByteString update) throws IOException {
        Subscription subscription = subscriptions.get(Fields.number(update, SubscriptionUpdate.ID_FIELD_NUMBER));
        if (subscription == null) {
            return;
        }
        ByteString failure = Fields.last(update, SubscriptionUpdate.ERROR_FIELD_NUMBER);
        if (failure.isEmpty()) {
            subscription.receiver.accept(Fields.last(update, subscription.updateField));
            return;
        }
        subscriptions.remove(subscription.id);
        if (subscriptions.isEmpty()) {
            call.cancel();
        }
        SubscriptionError error = SubscriptionError.parseFrom(failure);
        client.failed(
                member,
                new StoreException(
                        ErrorCode.valueOf(error.getReason()), error.getMessage(), error.getMetadataMap(), null),
                subscription.onFailure);
    }

    private void enqueue(SubscriptionCommand.Builder command) {
        if (unsent.addCommands(command).getCommandsCount() == 1) {
            client.after(LINGER, () -> {
                call.send(unsent.build());
                unsent.clear();
            });
        }
    }

    private final class Subscription implements Call {
        private final long id;
        private final Receiver receiver;
        private final Consumer<StoreException> onFailure;
        private int updateField;

        Subscription(long id, Receiver receiver, Consumer<StoreException> onFailure) {
            this.id = id;
            this.receiver = receiver;
            this.onFailure = onFailure;
        }

        @Override
        public void send(MessageLite request) {
            SubscriptionCommand.Builder command =
                    SubscriptionCommand.newBuilder().setId(id);
            if (request instanceof WatchServicesRequest services) {
                updateField = SubscriptionUpdate.SERVICES_FIELD_NUMBER;
                enqueue(command.setServices(services));
            } else if (request instanceof TrafficWatchRequest traffic) {
                updateField = SubscriptionUpdate.TRAFFIC_FIELD_NUMBER;
                enqueue(command.setTraffic(traffic));
            } else {
                ConfigSubscribeRequest config = (ConfigSubscribeRequest) request;
                updateField = SubscriptionUpdate.CONFIG_FIELD_NUMBER;
                enqueue(config.hasStart() ? command.setConfig(config.getStart()) : command.setAck(config.getAck()));
            }
        }

        @Override
        public void cancel() {
            subscriptions.remove(id);
            enqueue(SubscriptionCommand.newBuilder().setId(id).setCancel(true));
        }
    }
}
