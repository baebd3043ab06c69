package dev.store.api.configuration;

import static dev.store.api.client.ResumingStream.notice;

import dev.store.api.client.Calls;
import dev.store.api.client.DefaultInstanceId;
import dev.store.api.client.LiveResource;
import dev.store.api.client.ResumingStream;
import dev.store.api.client.RetryTable;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.internal.OpenCaches;
import dev.store.api.v1.ConfigSubscribeRequest;
import dev.store.api.v1.ConfigSubscribeResponse;
import dev.store.api.v1.ConfigSubscription;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A running configuration subscription. If its member fails, it resumes on another member after the versions that it
 * already has, so that none is missed or delivered twice. Thread-safe.
 */
public final class ConfigSubscriber implements LiveResource, AutoCloseable {
    private final Calls calls;
    private final ConfigSubscription subscription;
    private final Identity identity;
    private final Runnable onNewId = this::reopen;
    private final ConfigListener listener;
    private final @Nullable CacheWriter files;
    private final OpenCaches.@Nullable Cache openCache;

    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final ResumingStream<ConfigSubscribeRequest, ConfigSubscribeResponse> loop;

    /** Only touched by the tasks, one at a time. */
    private final DeliveredVersions versions;

    ConfigSubscriber(
            Calls calls,
            ConfigSubscription subscription,
            Identity identity,
            ConfigListener listener,
            @Nullable ConfigCache cache) {
        this.calls = calls;
        this.subscription = subscription.toBuilder()
                .setStreamId(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .build();
        this.identity = identity;
        this.listener = listener;
        this.files = cache == null
                ? null
                : new CacheWriter(cache, failure -> notice(() -> listener.onCacheFailure(failure)));
        this.openCache = files == null ? null : new OpenCaches.Cache(this::flush, files.finished());
        this.loop = new ResumingStream<>(calls, RetryTable.SUBSCRIPTION, calls.workers(), new Incoming());
        this.versions = new DeliveredVersions(subscription, listener, files, begun, loop);
    }

    void begin(Duration cacheAfter) {
        if (openCache != null) {
            calls.caches().add(openCache);
        }
        if (identity.hasDefaultId()) {
            DefaultInstanceId.of(calls).addListener(onNewId);
        }
        loop.start();
        if (files != null) {
            calls.after(cacheAfter, () -> loop.execute(versions::beginFromCache));
        }
    }

    /** Resumes on a new stream, with the current id, and at a revision that is at least the newest that the client has seen. */
    void reopen() {
        loop.reopen();
    }

    /** Completes when the initial state has been delivered, from the cluster or from the cache. */
    public CompletableFuture<Void> begun() {
        return begun;
    }

    /** {@inheritDoc} That includes the permission for an entry that a placeholder uses. */
    @Override
    public boolean stale() {
        return loop.stale() || versions.hasDeniedPlaceholder();
    }

    @Override
    public Optional<StoreException> error() {
        return loop.error();
    }

    /** See {@link ResumingStream#frozen}. */
    boolean frozen() {
        return loop.frozen();
    }

    /**
     * Closes the subscription. The listener gets {@link ConfigListener#onClosed}, and nothing after that.
     * With a cache, waits up to 5 s until the listener has returned and its versions are written.
     */
    @Override
    public void close() {
        loop.end(null);
        if (openCache != null) {
            openCache.close();
        }
    }

    /** The last task flushes the cache. A listener that closes cannot wait for that task, so another worker does it. */
    private void flush() {
        loop.end(ResumingStream.clientClosed());
        if (files != null && loop.isOwnerThread()) {
            calls.workers().execute(files.handOver()::flush);
        }
    }

    /** Runs an action on the listener's thread, after the pending changes. */
    void runOnListenerThread(Runnable call) {
        loop.execute(() -> notice(call));
    }

    private final class Incoming implements ResumingStream.Owner<ConfigSubscribeRequest, ConfigSubscribeResponse> {
        @Override
        public Calls.Stream<ConfigSubscribeRequest> open(Calls.StreamListener<ConfigSubscribeResponse> responses) {
            // Whichever member responds, the state must be at least as new as what this client has seen or written.
            ConfigSubscribeRequest start = ConfigSubscribeRequest.newBuilder()
                    .setStart(versions.resume(calls.seen()).toBuilder().setInstance(identity.toProto(calls)))
                    .build();
            return calls.subscribe(start, responses);
        }

        @Override
        public void onMessage(ConfigSubscribeResponse message) {
            if (subscription.getResolve() && !message.getResolved()) {
                loop.end(new StoreException(
                        ErrorCode.UNIMPLEMENTED,
                        "the member does not resolve placeholders; upgrade the cluster to 0.4.0 or later"));
                return;
            }
            calls.saw(message.getHeader().getRevision());
            versions.take(message);
        }

        @Override
        public void onInterrupted(StoreException cause) {
            notice(() -> listener.onInterrupted(cause));
        }

        @Override
        public void onEnded(@Nullable StoreException cause) {
            DefaultInstanceId.of(calls).removeListener(onNewId);
            if (files != null) {
                notice(files::flush);
            }
            notice(() -> listener.onClosed(cause));
            begun.completeExceptionally(
                    cause != null
                            ? cause
                            : new StoreException(ErrorCode.CANCELED, "subscription: closed (expected: open)"));
        }
    }

    /** Reports the outcome of a staged version, if the member can take it now. Runs on the listener's thread. */
    void report(ConfigVersion version, String failure) {
        versions.report(version, failure);
    }

    /** Makes these staged versions the content of the cache. Runs on the listener's thread. */
    void save(Map<ConfigName, ConfigVersion> accepted) {
        if (files != null) {
            files.replace(subscription, accepted);
        }
    }
}
