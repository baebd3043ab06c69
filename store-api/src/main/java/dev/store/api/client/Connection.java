package dev.store.api.client;

import dev.store.api.tls.TlsFiles;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A channel to an {@link Endpoint}, with one version of the TLS files. Thread-safe.
 *
 * <p>The endpoint retires a connection that does not respond, or whose files have been replaced. The streams then move to another
 * one, and the connection closes when its remaining calls have completed. Each connection has a channel of its own, because a
 * channel resumes its TLS sessions, and a resumed session keeps the old certificate.
 */
final class Connection extends ManagedChannel {
    /** Why the client moves streams off a connection. */
    enum Move {
        /** The client prefers another endpoint. Long polls stay. */
        REBALANCED,
        /** The TLS files have been replaced. Calls in flight finish. */
        RENEWED,
        /** The member does not serve the client. Calls that are safe to repeat move too. */
        UNRESPONSIVE
    }

    private final Endpoint endpoint;
    private final ManagedChannel channel;
    private final @Nullable TlsFiles tls;
    private final Watchdog watchdog;
    private final long openedNanos = System.nanoTime();
    private final Set<Consumer<Move>> streams = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Move retired;

    /** A long message on a slow network delays every other response, and its bytes show that the member is alive. */
    private final ClientStreamTracer.Factory progress = new ClientStreamTracer.Factory() {
        private final ClientStreamTracer tracer = new ClientStreamTracer() {
            @Override
            public void inboundWireSize(long bytes) {
                if (bytes > 0) {
                    watchdog.heard();
                }
            }
        };

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return tracer;
        }
    };

    Connection(Endpoint endpoint, ManagedChannel channel, @Nullable TlsFiles tls, Timer timer) {
        this.endpoint = endpoint;
        this.channel = channel;
        this.tls = tls;
        this.watchdog = new Watchdog(endpoint, this, timer);
    }

    Watchdog watchdog() {
        return watchdog;
    }

    @Nullable
    TlsFiles tls() {
        return tls;
    }

    long ageNanos() {
        return System.nanoTime() - openedNanos;
    }

    /** Whether the connection is established, including its TLS handshake. */
    boolean isConnected() {
        return channel.getState(false) == ConnectivityState.READY;
    }

    boolean isRetired() {
        return retired != null;
    }

    boolean isRetiredAs(Move why) {
        return retired == why;
    }

    boolean hasStreams() {
        return !streams.isEmpty();
    }

    /**
     * Registers the action that moves a stream or a long poll. It must not block. It runs at once if the connection is retired, and
     * may run more than once.
     *
     * @return unregisters the action; call it when the call has closed
     */
    Runnable onLeave(Consumer<Move> action) {
        streams.add(action);
        Move already = retired;
        if (already != null) {
            action.accept(already);
        }
        return () -> streams.remove(action);
    }

    void moveStreams(Move why) {
        streams.forEach(action -> action.accept(why));
    }

    /** Called by the endpoint, without locks held, when it no longer hands out this connection. */
    void retire(Move why) {
        retired = why;
        channel.shutdown();
        moveStreams(why);
        if (why == Move.UNRESPONSIVE) {
            watchdog.abandonCalls();
        }
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new SimpleForwardingClientCall<>(channel.newCall(method, options.withStreamTracerFactory(progress))) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(new Responses<>(listener), headers);
            }
        };
    }

    /** Records that the member responds, and has a call repeated that was refused for a certificate which is already renewed. */
    private final class Responses<R> extends SimpleForwardingClientCallListener<R> {
        Responses(ClientCall.Listener<R> listener) {
            super(listener);
        }

        @Override
        public void onMessage(R message) {
            watchdog.heard();
            super.onMessage(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (!status.isOk() && isFromMember(trailers)) {
                watchdog.heard();
            }
            if (status.getCode() == Status.Code.UNAUTHENTICATED && endpoint.retireIfOutdated(Connection.this)) {
                AuthInterceptor.closeAsReplaced(delegate(), "client certificate");
            } else {
                super.onClose(status, trailers);
            }
        }
    }

    /** Whether an error is a response. An error that the client's own gRPC has raised has no trailers. */
    static boolean isFromMember(Metadata trailers) {
        return !trailers.keys().isEmpty();
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return channel.getState(requestConnection);
    }

    @Override
    public void enterIdle() {
        channel.enterIdle();
    }

    @Override
    public ManagedChannel shutdown() {
        channel.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        channel.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return channel.awaitTermination(timeout, unit);
    }
}
