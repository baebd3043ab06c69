package dev.store.api.client;

import com.google.protobuf.MessageLite;
import dev.store.api.Internal;
import dev.store.api.error.StoreException;
import dev.store.api.internal.OpenCaches;
import dev.store.api.tls.Plaintext;
import dev.store.api.v1.ConfigInstance;
import dev.store.api.v1.OperationId;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.ResponseHeader;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Internal: calls any method of {@code store.v1} with the client's endpoints, retries and operation ids. The clients for
 * services, configuration and locks are built on it. Thread-safe.
 */
@Internal
public final class Calls {
    private final CallScope scope;

    Calls(CallScope scope) {
        this.scope = scope;
    }

    /** The client's namespace; empty means {@code default}. */
    public String namespace() {
        return scope.namespace();
    }

    /** The identity of this client as a caller of services; see {@link StoreClientBuilder#caller}. */
    public ConfigInstance caller() {
        return scope.context.caller();
    }

    /** Returns a view with another timeout: more than 0, at most 5 minutes. */
    public Calls timeout(Duration timeout) {
        return new Calls(scope.with(scope.settings.withTimeout(timeout)));
    }

    /** The read consistency options of the client. */
    public ReadOptions freshness() {
        return scope.read(0);
    }

    /** The executor for listeners, which may block. */
    public Executor workers() {
        return scope.context.workers();
    }

    /**
     * The executor that completes the futures of long-running calls. It uses the application's executor, if one is set.
     */
    public Executor completions() {
        return completion -> scope.context.complete(completion, scope.settings.timeoutNanos());
    }

    /** The on-disk caches that closing the client waits for. */
    public OpenCaches caches() {
        return scope.context.caches();
    }

    /** Whether the client is closed. Actions scheduled with {@link #after} then run immediately. */
    public boolean closed() {
        return scope.context.closed();
    }

    /**
     * Schedules an action, which must not block. If the client is closed, the action runs immediately.
     *
     * @return a handle that cancels the action
     */
    public Runnable after(Duration delay, Runnable action) {
        return timer().after(delay.toNanos(), action)::cancel;
    }

    /** Whether the only credential is a token that can never be replaced. */
    public boolean hasFixedToken() {
        return scope.context.hasFixedToken();
    }

    Timer timer() {
        return scope.context.timer();
    }

    /**
     * Returns an object that is shared by all views of one client, and creates it on first use.
     *
     * @param type the key under which the object is stored
     */
    public <T> T shared(Class<T> type, Function<Calls, T> make) {
        return type.cast(scope.context.part(type.getName(), () -> make.apply(this)));
    }

    /** The highest revision that this client has seen in any response or stream; 0 before the first. */
    public long seen() {
        return scope.revisionTracker.floor();
    }

    /** Records a revision seen on a stream, so that later reads are monotonic. */
    public void saw(long revision) {
        scope.revisionTracker.saw(revision);
    }

    /** Sends a read or another idempotent call, which is retried regardless of the outcome of earlier attempts. */
    public <Q, R> CompletableFuture<R> repeatable(
            MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header) {
        protectCredential(request);
        return call(method, RetryPolicy.READ, operation -> request, header);
    }

    /**
     * Sends a write with an operation id, so that retries apply it only once. The id is null if exactly-once is off.
     */
    public <Q, R> CompletableFuture<R> mutation(
            MethodDescriptor<Q, R> method,
            Function<@Nullable OperationId, Q> request,
            Function<R, ResponseHeader> header) {
        return call(method, RetryingCall.mutation(scope), request, header);
    }

    /**
     * Sends a write without an operation id. It is retried only after an error that guarantees that nothing was
     * changed.
     */
    public <Q, R> CompletableFuture<R> once(
            MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header) {
        protectCredential(request);
        return call(method, RetryPolicy.ONCE, operation -> request, header);
    }

    private <Q> void protectCredential(Q request) {
        if (request instanceof MessageLite message && Plaintext.hasCredential(message)) {
            scope.context.endpoints().requireConfidential();
        }
    }

    private <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method,
            RetryPolicy retry,
            Function<@Nullable OperationId, Q> request,
            Function<R, ResponseHeader> header) {
        return new RetryingCall<Q, R, R>(scope, method, retry) {
            @Override
            Q request(@Nullable OperationId operation) {
                return request.apply(operation);
            }

            @Override
            ResponseHeader header(R response) {
                return header.apply(response);
            }

            @Override
            R toResult(R response) {
                scope.revisionTracker.saw(header(response).getRevision());
                return response;
            }
        }.start();
    }

    /** Receives the messages of a stream. It is called on a network thread, one call at a time. */
    public interface StreamListener<R> {
        /** Receives a message. The next one is delivered only after this method returns. */
        void onMessage(R message);

        /**
         * Called last, when the stream has closed. To continue, open a new stream; it goes to another member if this
         * one has failed.
         *
         * @param error the reason; null if the member closed the stream normally, or if the client has moved to another member
         */
        void onEnd(@Nullable StoreException error);

        /**
         * Tells a long poll that its connection is retired, so that it should be sent again. The call stays open until it is
         * cancelled. This may be called more than once, and on any thread.
         */
        default void onRetired() {}
    }

    /** A bidirectional streaming call. */
    public interface Stream<Q> {
        /** Sends a message; does nothing if the stream is closed. */
        void send(Q message);

        /** Signals that no more messages will be sent. */
        void halfClose();

        /** Cancels the call. The listener still gets {@link StreamListener#onEnd}. */
        void cancel();

        /** Cancels the call because the member is unresponsive. The client prefers other members for a while. */
        default void leave() {
            cancel();
        }

        /** The time since any bytes arrived on its connection, also those of other calls and of incomplete messages. */
        default long silentNanos() {
            return 0;
        }
    }

    /** Opens a stream to the preferred member. The stream has no deadline. */
    public <Q, R> Stream<Q> stream(MethodDescriptor<Q, R> method, StreamListener<R> listener) {
        return stream(method, listener, new ArrayList<>());
    }

    /**
     * Opens a stream that tries the members in turn. Full members are avoided like dead ones, so the preferred member can
     * be a dead one again and again, although a full one would serve heartbeats.
     *
     * @param tried the addresses of earlier attempts, which this method updates; clear it after a response
     */
    public <Q, R> Stream<Q> stream(MethodDescriptor<Q, R> method, StreamListener<R> listener, List<String> tried) {
        Endpoints endpoints = scope.context.endpoints();
        if (tried.size() >= endpoints.size()) {
            tried.clear();
        }
        Endpoint endpoint = endpoints.pickOther(endpoints.all().stream()
                .filter(member -> tried.contains(member.address()))
                .toList());
        tried.add(endpoint.address());
        return streamAt(endpoint, method, listener);
    }

    /** How much longer a caller with this limit waits for the preferred member after an {@link Outage}; 0 if it does not. */
    public long outageWaitNanos(long maxWaitNanos) {
        return scope.context.endpoints().outageWaitNanos(maxWaitNanos);
    }

    /** Whether the client has an established connection to the member at this address. */
    public boolean isConnected(String address) {
        return scope.context.endpoints().all().stream()
                .anyMatch(member -> member.address().equals(address) && member.isConnected());
    }

    /** Opens a stream on an established connection, without preferring its member; returns null if the client has none. */
    public <Q, R> @Nullable Stream<Q> streamIfConnected(MethodDescriptor<Q, R> method, StreamListener<R> listener) {
        Endpoint endpoint = scope.context.endpoints().pickConnected();
        return endpoint == null ? null : streamAt(endpoint, method, listener);
    }

    private static <Q, R> Stream<Q> streamAt(
            Endpoint endpoint, MethodDescriptor<Q, R> method, StreamListener<R> listener) {
        OpenStream<Q, R> stream = new OpenStream<>(endpoint, method, listener);
        stream.open();
        return stream;
    }

    /**
     * Starts a subscription at the preferred member, on the stream that the client's subscriptions share. A cancelled
     * subscription need not call its listener again.
     *
     * @param request the first message of {@code Discovery.WatchServices}, {@code Traffic.Watch} or {@code Config.Subscribe}, whose
     *     responses the listener gets
     */
    public <Q, R> Stream<Q> subscribe(Q request, StreamListener<R> listener) {
        return subscriptions().subscribe(request, listener);
    }

    /**
     * How long a {@link ResumingStream} waits before it starts again. Those that have failed together wait equally long,
     * and so resume with one request.
     *
     * @param failures the number of failures before the latest one
     */
    public Duration resubscribeDelay(int failures) {
        return subscriptions().delay(failures);
    }

    private SubscriptionStreams subscriptions() {
        return (SubscriptionStreams) scope.context.part("subscriptions", () -> new SubscriptionStreams(scope.context));
    }
}
