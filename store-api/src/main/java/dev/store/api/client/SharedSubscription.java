package dev.store.api.client;

import dev.store.api.error.StoreException;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.WatchServicesRequest;
import io.grpc.MethodDescriptor;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A subscription on a {@link SubscriptionStream}. To its owner, it looks like a call of the method that it stands for. */
final class SharedSubscription<Q, R> implements Calls.Stream<Q> {
    private final Endpoint endpoint;
    private final MethodDescriptor<Q, R> method;
    private final Calls.StreamListener<R> listener;
    /** Null once a response has arrived, because the request then describes an outdated state. */
    private volatile @Nullable Q request;

    private volatile @Nullable SubscriptionStream shared;
    private volatile long id;
    /** The call that replaces the shared stream, if the member has refused that. */
    private volatile @Nullable OpenStream<Q, R> own;

    private volatile boolean canceled;

    SharedSubscription(Endpoint endpoint, MethodDescriptor<Q, R> method, Q request, Calls.StreamListener<R> listener) {
        this.endpoint = endpoint;
        this.method = method;
        this.request = request;
        this.listener = listener;
    }

    void start(SubscriptionStream stream, long assignedId) {
        id = assignedId;
        shared = stream;
        Q first = request;
        if (first != null) {
            stream.send(command(first));
        }
    }

    /** Calls the subscription's own method. If the subscription was running already, its owner resumes it instead. */
    void fallBack() {
        Q first = request;
        if (first == null) {
            listener.onEnd(null);
            return;
        }
        OpenStream<Q, R> call = new OpenStream<>(endpoint, method, listener);
        call.open();
        // The call's lock keeps an acknowledgement from overtaking the request.
        synchronized (call) {
            own = call;
            call.send(first);
        }
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        if (canceled) {
            call.cancel();
        }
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
            request = null;
            listener.onMessage((R) message);
        }
    }

    void ended(@Nullable StoreException error) {
        listener.onEnd(error);
    }

    @Override
    public void send(Q message) {
        OpenStream<Q, R> call = own;
        if (call != null) {
            call.send(message);
        } else {
            Objects.requireNonNull(shared).send(command(message));
        }
    }

    /** Does nothing, because a subscription lasts until it is cancelled. */
    @Override
    public void halfClose() {}

    @Override
    public void cancel() {
        canceled = true;
        OpenStream<Q, R> call = own;
        if (call != null) {
            call.cancel();
        } else {
            Objects.requireNonNull(shared)
                    .send(SubscriptionCommand.newBuilder()
                            .setId(id)
                            .setCancel(true)
                            .build());
        }
    }
}
