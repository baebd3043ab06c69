package dev.store.api.client;

import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.WatchServicesRequest;
import org.jspecify.annotations.Nullable;

/** A subscription on a {@link SubscriptionStream}. To its owner, it looks like a call of the method that it stands for. */
final class SharedSubscription<Q, R> implements Calls.Stream<Q> {
    private final SubscriptionStream stream;
    private final long id;
    private final Calls.StreamListener<R> listener;

    SharedSubscription(SubscriptionStream stream, long id, Calls.StreamListener<R> listener) {
        this.stream = stream;
        this.id = id;
        this.listener = listener;
    }

    private SubscriptionCommand command(Q message) {
        SubscriptionCommand.Builder command = SubscriptionCommand.newBuilder().setId(id);
        if (message instanceof WatchServicesRequest services) {
            return command.setServices(services).build();
        }
        if (message instanceof TrafficWatchRequest traffic) {
            return command.setTraffic(traffic).build();
        }
        ConfigSubscribeRequest config = (ConfigSubscribeRequest) message;
        return (config.hasStart() ? command.setConfig(config.getStart()) : command.setAck(config.getAck())).build();
    }

    @SuppressWarnings("unchecked") // The member sends the kind of update that the request has asked for.
    void received(SubscriptionUpdate update) {
        Object message = switch (update.getUpdateCase()) {
            case SERVICES -> update.getServices();
            case TRAFFIC -> update.getTraffic();
            case CONFIG -> update.getConfig();
            case ERROR, UPDATE_NOT_SET -> null;
        };
        if (message != null) {

            listener.onMessage((R) message);
        }
    }

    void ended(@Nullable StoreException error) {
        listener.onEnd(error);
    }

    @Override
    public void send(Q message) {
        stream.send(command(message));
    }

    /** Does nothing, because a subscription lasts until it is cancelled. */
    @Override
    public void halfClose() {}

    @Override
    public void cancel() {
        stream.send(SubscriptionCommand.newBuilder().setId(id).setCancel(true).build());
    }
}
