package dev.store.api.discovery;

import dev.store.api.client.Backoff;
import dev.store.api.client.Calls;
import dev.store.api.client.ResumingStream;
import dev.store.api.client.RetryTable;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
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
 * disconnected. There is no policy if the caller may not read it.
 * After the start, only the tasks of its loop use its fields.
 */
final class PolicyWatch implements AutoCloseable, ResumingStream.Owner<TrafficWatchRequest, TrafficWatchResponse> {
    /** For a caller that has never had the permission, and may not need it. The server logs and counts each denial. */
    private static final Backoff UNTIL_GRANTED = Backoff.of(Duration.ofSeconds(2), Duration.ofMinutes(5));
    /** How long calls wait for the policy before they proceed with the saved one. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Calls calls;
    private final String service;
    private final Consumer<TrafficPolicy> listener;
    private final CompletableFuture<Void> known = new CompletableFuture<>();
    private final ResumingStream<TrafficWatchRequest, TrafficWatchResponse> loop;

    private int denials;

    /** Whether calls do without a policy, because no member has ever been allowed to send it. */
    private volatile boolean unavailable;

    /** The policy that the listener has. */
    private TrafficPolicy delivered = TrafficPolicy.getDefaultInstance();

    /** The revision at which the delivered policy was last confirmed. It never falls. */
    private long revision;

    /** The policy received on the current stream, which applies only after the end-of-snapshot marker. */
    private TrafficPolicy received = TrafficPolicy.getDefaultInstance();

    /** Identifies the delivered policy to a member; 0 if there is none. */
    private long deliveredChecksum;

    private long receivedChecksum;

    /** Whether the current stream has sent its end-of-snapshot marker. */
    private boolean snapshotComplete;

    private @Nullable ServiceCacheFile file;

    /** The policy that the file has; null if it has none. */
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
        this.loop = new ResumingStream<>(calls, RetryTable.SUBSCRIPTION, calls.workers(), this);
    }

    /** Saves each policy in a file, and begins with the saved one. Call it before {@link #start}. */
    void cacheIn(@Nullable ServiceCacheFile cache) {
        file = cache;
        saved = cache == null ? null : cache.read(TrafficPolicy.parser());
        if (saved != null) {
            deliver(saved);
        }
    }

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
        if (saved != null) {
            calls.after(TIMEOUT, () -> known.complete(null));
        }
        loop.start();
        return this;
    }

    /** Completes when the policy or its absence is known, when the cluster refuses it, or when a saved one must do. */
    CompletableFuture<Void> known() {
        return known;
    }

    /** Whether a policy may have changed unnoticed. */
    boolean stale() {
        return !unavailable && loop.stale();
    }

    @Override
    public Calls.Stream<TrafficWatchRequest> open(Calls.StreamListener<TrafficWatchResponse> responses) {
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
        return calls.subscribe(request.build(), responses);
    }

    /** Applies policies in revision order, even across streams, so that a replaced policy never comes back. */
    @Override
    public void onMessage(TrafficWatchResponse message) {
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
            loop.caughtUp();
            unavailable = false;
            known.complete(null);
        }
    }

    @Override
    public @Nullable Duration recover(StoreException error) {

        return error.code() == ErrorCode.PERMISSION_DENIED && revision == 0 ? UNTIL_GRANTED.pause(denials) : null;
    }

    @Override
    public void onInterrupted(StoreException cause) {
        ErrorCode code = cause.code();
        if (code == ErrorCode.PERMISSION_DENIED && denials++ == 0) {
            System.getLogger(PolicyWatch.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "cannot read the traffic policy of " + service
                                    + ", so calls may ignore its routes; grant read on the configuration store.traffic/"
                                    + service);
        }
        if (code == ErrorCode.PERMISSION_DENIED && revision == 0) {
            // No member will confirm or replace a saved policy.
            unavailable = true;
            deliver(TrafficPolicy.getDefaultInstance());
        }
        if (unavailable || saved != null || code == ErrorCode.QUOTA_EXCEEDED) {
            known.complete(null);
        }
    }

    @Override
    public void onEnded(@Nullable StoreException cause) {
        if (cause != null) {
            known.complete(null);
        }
    }

    @Override
    public void close() {
        loop.end(null);
    }
}
