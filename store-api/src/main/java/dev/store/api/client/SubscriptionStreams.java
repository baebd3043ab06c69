package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Assigns a client's subscriptions to shared streams. A client normally has only one of them. Thread-safe. */
final class SubscriptionStreams {
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(50), Duration.ofSeconds(2));

    private final ClientContext client;
    /** Differs between clients, so that they do not retry together. */
    private final double jitter = ThreadLocalRandom.current().nextDouble(0.5, 1);

    /** The stream that takes new subscriptions. Earlier ones stay open for as long as they have any. */
    @GuardedBy("this")
    private @Nullable SubscriptionStream newest;

    SubscriptionStreams(ClientContext client) {
        this.client = client;
    }

    <Q, R> Calls.Stream<Q> subscribe(Q request, Calls.StreamListener<R> listener) {
        Endpoint endpoint = client.endpoints().pick(null);
        ManagedChannel channel = endpoint.channel();
        String token = endpoint.token();
        // A request that is too large for the member ends its whole stream, so a large one gets a stream of its own.
        boolean alone = ((MessageLite) request).getSerializedSize() > SubscriptionStream.REQUEST_BYTES;
        Calls.Stream<Q> subscription;
        do {
            // The shared stream may have just ended or become full.
            subscription = (alone
                            ? new SubscriptionStream(endpoint, channel, token, client)
                            : stream(endpoint, channel, token))
                    .add(listener);
        } while (subscription == null);
        subscription.send(request);
        return subscription;
    }

    private synchronized SubscriptionStream stream(Endpoint endpoint, ManagedChannel channel, @Nullable String token) {
        if (newest == null || !newest.accepts(channel, token)) {
            newest = new SubscriptionStream(endpoint, channel, token, client);
        }
        return newest;
    }

    Duration delay(int failures) {
        return Duration.ofNanos((long) (BACKOFF.boundNanos(failures) * jitter));
    }
}
