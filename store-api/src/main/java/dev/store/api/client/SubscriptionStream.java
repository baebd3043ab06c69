package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.Limits;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.SubscribeRequest;
import dev.store.api.v1.SubscribeResponse;
import dev.store.api.v1.SubscriptionCommand;
import dev.store.api.v1.SubscriptionError;
import dev.store.api.v1.SubscriptionUpdate;
import dev.store.api.v1.SubscriptionsGrpc;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code Subscriptions.Subscribe}, which ends with its last subscription. Thread-safe.
 *
 * <p>Only the timer thread opens the call and writes to it. That keeps commands in order without a lock around gRPC,
 * and keeps the call out of the gRPC context of whichever request happened to start the first subscription.
 */
final class SubscriptionStream implements Calls.StreamListener<SubscribeResponse> {
    /** Commands within this time share a request. */
    private static final long LINGER_NANOS = 1_000_000L;

    private static final int MAX_ACK_DELAY_MILLIS = 1_000;
    /** A request is larger only if it holds a single command. */
    static final int REQUEST_BYTES = 32 * 1024;

    private final Endpoint endpoint;
    private final ManagedChannel channel;
    private final ClientContext client;

    @GuardedBy("this")
    private final Map<Long, SharedSubscription<?, ?>> subscriptions = new LinkedHashMap<>();

    /** A flush is scheduled whenever this list is not empty. */
    @GuardedBy("this")
    private List<SubscriptionCommand> unsent = new ArrayList<>();

    /** Whether that flush is due within the linger time. */
    @GuardedBy("this")
    private boolean urgent;

    /** The delay of acknowledgements that the member has asked for. */
    private volatile int ackDelayMillis;

    /** The token that authenticates the call; null without one, or if a login was still in flight. */
    @GuardedBy("this")
    private @Nullable String token;

    @GuardedBy("this")
    private long lastId;

    @GuardedBy("this")
    private boolean ended;

    private volatile @Nullable OpenStream<SubscribeRequest, SubscribeResponse> call;

    SubscriptionStream(Endpoint endpoint, ManagedChannel channel, @Nullable String token, ClientContext client) {
        this.endpoint = endpoint;
        this.channel = channel;
        this.token = token;
        this.client = client;
    }

    /** Whether a new subscription belongs here. A rotated token may have other permissions, and needs a new stream. */
    @SuppressWarnings("ReferenceEquality")
    synchronized boolean accepts(ManagedChannel wanted, @Nullable String currentToken) {
        token = token == null ? currentToken : token;
        return wanted == channel && Objects.equals(token, currentToken) && hasRoom();
    }

    @GuardedBy("this")
    private boolean hasRoom() {
        return !ended && subscriptions.size() < Limits.SUBSCRIPTIONS_PER_STREAM;
    }

    /** Adds a subscription, whose first message starts it. Returns null if it needs another stream. */
    synchronized <Q, R> Calls.@Nullable Stream<Q> add(Calls.StreamListener<R> listener) {
        if (!hasRoom()) {
            return null;
        }
        SharedSubscription<Q, R> subscription = new SharedSubscription<>(this, ++lastId, listener);
        subscriptions.put(lastId, subscription);
        return subscription;
    }

    void send(SubscriptionCommand command) {
        int delayMillis = command.hasAck() && command.getAck().getFailure().isEmpty() ? ackDelayMillis : 0;
        synchronized (this) {
            if (ended) {
                return;
            }
            if (command.hasCancel()) {
                subscriptions.remove(command.getId());
            }
            unsent.add(command);
            if (unsent.size() > 1 && (urgent || delayMillis > 0)) {
                return;
            }
            urgent = delayMillis == 0;
        }
        client.timer()
                .after(
                        LINGER_NANOS + delayMillis * ThreadLocalRandom.current().nextLong(500_000, 1_000_000),
                        this::flush);
    }

    private void flush() {
        List<SubscriptionCommand> commands;
        synchronized (this) {
            commands = unsent;
            unsent = new ArrayList<>();
        }
        if (closeIfUnused() || commands.isEmpty()) {
            return;
        }
        OpenStream<SubscribeRequest, SubscribeResponse> open = call;
        if (open == null) {
            open = new OpenStream<>(endpoint, SubscriptionsGrpc.getSubscribeMethod(), this);
            call = open;
            open.open();
        }
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder();
        int bytes = 0;
        for (SubscriptionCommand command : commands) {
            if (bytes > 0 && bytes + command.getSerializedSize() > REQUEST_BYTES) {
                open.send(request.build());
                request.clear();
                bytes = 0;
            }
            request.addCommands(command);
            bytes += command.getSerializedSize();
        }
        open.send(request.build());
    }

    private boolean closeIfUnused() {
        synchronized (this) {
            if (!subscriptions.isEmpty()) {
                return false;
            }
            ended = true;
        }
        OpenStream<?, ?> open = call;
        if (open != null) {
            open.cancel();
        }
        return true;
    }

    @Override
    public void onMessage(SubscribeResponse response) {
        for (SubscriptionUpdate update : response.getUpdatesList()) {
            SharedSubscription<?, ?> subscription;
            synchronized (this) {
                subscription =
                        update.hasError() ? subscriptions.remove(update.getId()) : subscriptions.get(update.getId());
            }
            if (subscription != null && update.hasError()) {
                StoreException error = exception(update.getError());
                endpoint.failed(error.code(), channel);
                // Leave a full or lagging member now. Its other responses end the penalty before the retry.
                client.endpoints().pick(null);
                closeIfUnused();
                subscription.ended(error);
            } else if (subscription != null) {
                if (update.hasConfig()) {
                    ackDelayMillis = Math.max(
                            0, Math.min(MAX_ACK_DELAY_MILLIS, update.getConfig().getAckDelayMs()));
                }
                subscription.received(update);
            }
        }
    }

    private static StoreException exception(SubscriptionError error) {
        return new StoreException(code(error.getReason()), error.getMessage(), error.getMetadataMap(), null);
    }

    /** The code with this name; INTERNAL if only a newer member knows it. */
    static ErrorCode code(String reason) {
        return Arrays.stream(ErrorCode.values())
                .filter(known -> known.name().equals(reason))
                .findAny()
                .orElse(ErrorCode.INTERNAL);
    }

    @Override
    public void onEnd(@Nullable StoreException error) {

        List<SharedSubscription<?, ?>> open;
        synchronized (this) {
            ended = true;
            open = List.copyOf(subscriptions.values());
            subscriptions.clear();
        }
        open.forEach(subscription -> subscription.ended(error));
    }
}
