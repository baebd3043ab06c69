package dev.store.server.configuration.delivery;

import com.google.protobuf.ByteString;
import dev.store.api.v1.ConfigAck;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscription;
import dev.store.raft.Caller;
import dev.store.server.configuration.model.names.ConfigRequests;
import dev.store.server.kernel.stream.RequestStream;
import dev.store.server.kernel.subscription.Subscriber;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The stream of {@code Config.Subscribe}, which carries one {@link ConfigDelivery}. */
public final class ConfigStream extends RequestStream<ConfigSubscribeRequest, ByteString> implements Subscriber {
    private static final int MESSAGES_PER_TURN = 64;

    private final SubscriberContext context;
    private final Caller caller;
    /** Null until the first request. Accessed only by the pump. */
    private @Nullable ConfigDelivery delivery;

    public ConfigStream(
            ServerCallStreamObserver<ByteString> call, SubscriberContext context, Caller caller, Executor executor) {
        super(call, executor);
        this.context = context;
        this.caller = caller;
    }

    @Override
    protected void work() {
        takeRequests();
        write();
        finishIfDone();
    }

    @Override
    protected void release() {
        if (delivery == null) {
            return;
        }
        // A subscriber may disconnect right after it has rejected a canary version.
        for (ConfigSubscribeRequest last = nextRequest(); last != null; last = nextRequest()) {
            if (last.hasAck()) {
                delivery.acknowledgeLast(last.getAck());
            }
        }
        delivery.close();
    }

    private void takeRequests() {
        ConfigSubscribeRequest request;
        while ((request = nextRequest()) != null) {
            switch (request.getRequestCase()) {
                case START -> begin(request.getStart());
                case ACK -> acknowledged(request.getAck());
                case REQUEST_NOT_SET -> throw ConfigRequests.invalid("request", "not set", "one of start, ack");
            }
            call().request(1);
        }
    }

    private void begin(ConfigSubscription subscription) {
        if (delivery != null) {
            throw ConfigRequests.invalid("request", "start", "only one start request per stream");
        }
        delivery = new ConfigDelivery(context, caller, subscription, this, this::stop);
    }

    private void acknowledged(ConfigAck ack) {
        if (delivery == null) {
            throw ConfigRequests.invalid("request", "ack", "a start request before any ack");
        }
        delivery.acknowledge(ack);
    }

    private void write() {
        for (int written = 0; delivery != null && isWritable(); written++) {
            if (written == MESSAGES_PER_TURN) {
                wake();
                return;
            }
            ByteString message = delivery.next();
            if (message == null) {
                return;
            }
            call().onNext(message);
        }
    }
}
