package dev.store.api.discovery;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.client.Calls;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.TrafficGrpc;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficVersion;
import dev.store.api.v1.TrafficWatchRequest;
import dev.store.api.v1.TrafficWatchResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches the traffic policy of one service, and resumes after failures. The last known policy applies while it is
 * disconnected. There is no policy if the members are too old to support policies, or if the caller may not read them.
 */
final class PolicyWatch implements AutoCloseable {
    private static final Duration UNTIL_UPGRADED = Duration.ofSeconds(30);
    /** The retry interval after PERMISSION_DENIED. It is long because the server logs and counts each denial. */
    private static final Duration UNTIL_GRANTED = Duration.ofMinutes(5);
    /** How long calls wait for the policy before they proceed without it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Calls calls;
    private final String service;
    private final Consumer<TrafficPolicy> listener;
    private final CompletableFuture<Void> known = new CompletableFuture<>();

    /** The stream to cancel on close; it may have ended already. */
    @GuardedBy("this")
    private Calls.@Nullable Stream<TrafficWatchRequest> stream;

    /** Identifies the current stream, so that late callbacks of earlier ones are ignored; null between streams. */
    @GuardedBy("this")
    private @Nullable Object streamToken;

    /** Cancels the timer that opens the next stream. */
    @GuardedBy("this")
    private Runnable cancelRetry = () -> {};

    @GuardedBy("this")
    private boolean closed;

    @GuardedBy("this")
    private boolean denialLogged;

    /** The streams that have ended since the last message, for the backoff. */
    @GuardedBy("this")
    private int failures;

    /** The policy that the listener has. */
    @GuardedBy("this")
    private TrafficPolicy delivered = TrafficPolicy.getDefaultInstance();

    /** The revision at which the delivered policy was last confirmed. It never falls. */
    @GuardedBy("this")
    private long revision;

    /** The policy received on the current stream, which applies only after the end-of-snapshot marker. */
    @GuardedBy("this")
    private TrafficPolicy received = TrafficPolicy.getDefaultInstance();

    /** Identifies the delivered policy to a member; 0 if there is none. */
    @GuardedBy("this")
    private long deliveredChecksum;

    @GuardedBy("this")
    private long receivedChecksum;

    /** Whether the current stream has sent its end-of-snapshot marker. */
    @GuardedBy("this")
    private boolean snapshotComplete;

    @GuardedBy("this")
    private @Nullable ServiceCacheFile file;

    /** The policy that the file has; null if it has none. */
    @GuardedBy("this")
    private @Nullable TrafficPolicy saved;

    /**
     * Creates the watch.
     *
     * @param listener receives each policy, or the default one if the policy is deleted; must not block
     */
    PolicyWatch(Calls calls, String service, Consumer<TrafficPolicy> listener) {
        this.calls = calls;
        this.service = service;
        this.listener = listener;
    }

    /** Saves each policy in a file, and begins with the saved one. Call it before {@link #start}. */
    synchronized void cacheIn(@Nullable ServiceCacheFile cache) {
        file = cache;
        saved = cache == null ? null : cache.read(TrafficPolicy.parser());
        if (saved != null) {
            deliver(saved);
        }
    }

    @GuardedBy("this")
    private void deliver(TrafficPolicy policy) {
        if (file != null && !policy.equals(saved)) {
            saved = policy;
            file.writeLater(policy);
        }
        if (!policy.equals(delivered)) {
            delivered = policy;
            listener.accept(policy);
        }
    }

    PolicyWatch start() {
        calls.after(TIMEOUT, () -> known.complete(null));
        open();
        return this;
    }

    /** Completes when the policy or its absence is known, or when it cannot be loaded now. */
    CompletableFuture<Void> known() {
        return known;
    }

    private synchronized void open() {
        if (closed || calls.closed()) {
            return;
        }
        Object token = new Object();
        streamToken = token;
        received = TrafficPolicy.getDefaultInstance();
        snapshotComplete = false;
        receivedChecksum = 0;
        TrafficWatchRequest.Builder request = TrafficWatchRequest.newBuilder()
                .setNamespace(calls.namespace())
                .addServices(service)
                .setCaller(calls.caller());
        if (deliveredChecksum != 0) {
            request.putKnown(service, deliveredChecksum);
        }
        stream = calls.subscribe(
                TrafficGrpc.getWatchMethod(), request.build(), new Calls.StreamListener<TrafficWatchResponse>() {
                    @Override
                    public void onMessage(TrafficWatchResponse message) {
                        received(token, message);
                    }

                    @Override
                    public void onEnd(@Nullable StoreException error) {
                        ended(token, error);
                    }
                });
    }

    /** Applies policies in revision order, even across streams, so that a replaced policy never comes back. */
    private synchronized void received(Object token, TrafficWatchResponse message) {
        if (token != streamToken) {
            return;
        }
        failures = 0;
        if (message.getResumedList().contains(service)) {
            received = delivered;
            receivedChecksum = deliveredChecksum;
        }
        for (TrafficVersion version : message.getPoliciesList()) {
            if (version.getPolicy().getService().equals(service)) {
                receivedChecksum = message.getChecksumsOrDefault(service, 0);
                received = version.getDeleted()
                        ? TrafficPolicy.getDefaultInstance()
                        : version.hasResolved() ? version.getResolved() : version.getPolicy();
            }
        }
        snapshotComplete |= message.getInStep();
        long reached = message.getHeader().getRevision();
        if (snapshotComplete && reached >= revision) {
            revision = reached;
            deliveredChecksum = receivedChecksum;
            deliver(received);
        }
        if (snapshotComplete) {
            known.complete(null);
        }
    }

    private synchronized void ended(Object token, @Nullable StoreException error) {
        if (token != streamToken || closed) {
            return;
        }
        streamToken = null;
        stream = null;
        ErrorCode code = error == null ? ErrorCode.CONNECTION_LOST : error.code();
        Duration pause =
                switch (code) {
                    case UNIMPLEMENTED -> UNTIL_UPGRADED;
                    case PERMISSION_DENIED -> UNTIL_GRANTED;
                    default -> calls.resubscribeDelay(failures++);
                };
        cancelRetry = calls.after(pause, this::open);
        if (code == ErrorCode.PERMISSION_DENIED && !denialLogged) {
            denialLogged = true;
            System.getLogger(PolicyWatch.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "cannot read the traffic policy of " + service
                                    + ", so calls may ignore its routes; grant read on the configuration store.traffic/"
                                    + service);
        }
        if (code == ErrorCode.UNIMPLEMENTED || code == ErrorCode.PERMISSION_DENIED) {
            if (revision == 0) {
                // No member will confirm or replace a saved policy.
                deliver(TrafficPolicy.getDefaultInstance());
            }
            known.complete(null);
        } else if (saved != null) {
            known.complete(null);
        }
    }

    @Override
    public void close() {
        Calls.Stream<TrafficWatchRequest> open;
        synchronized (this) {
            closed = true;
            streamToken = null;
            open = stream;
            stream = null;
            cancelRetry.run();
        }
        if (open != null) {
            open.cancel();
        }
    }
}
