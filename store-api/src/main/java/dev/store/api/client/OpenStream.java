package dev.store.api.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** A streaming call to one member, which records that member's failures. */
final class OpenStream<Q, R> extends ClientCall.Listener<R> implements Calls.Stream<Q> {
    private final Endpoint endpoint;
    private final Connection channel;
    private final ClientCall<Q, R> call;
    private final Calls.StreamListener<R> listener;

    /** Whether a message has arrived. Used only by gRPC's callbacks, which run one at a time. */
    private boolean responded;

    /** Whether the listener requests the messages itself. Set before the call starts. */
    private boolean paced;

    /** Set before the call is cancelled, because gRPC throws if a cancelled call is written to. */
    @GuardedBy("this")
    private boolean ended;

    /** Whether this client ended the call, so that its error says nothing about the member. */
    private volatile boolean canceled;

    /** Whether the call was ended because the client has moved to another member. */
    private volatile boolean moved;

    /** Whether the call is a stream. A long poll must not be cancelled, because it would lose its place in a queue. */
    private final boolean movable;

    @GuardedBy("this")
    private Runnable unregister = () -> {};

    OpenStream(Endpoint endpoint, MethodDescriptor<Q, R> method, Calls.StreamListener<R> listener) {

        this.endpoint = endpoint;
        this.channel = endpoint.channel();
        this.call = channel.newCall(method, CallOptions.DEFAULT);
        this.listener = listener;
        this.movable = method.getType() != MethodDescriptor.MethodType.UNARY;
    }

    /** Opens a call that receives this many messages, and further ones only after {@link #request}. */
    void openPaced(int window) {
        paced = true;
        open();
        request(window - 1);
    }

    void request(int messages) {
        if (messages > 0) {
            call.request(messages);
        }
    }

    void open() {
        call.start(this, new Metadata());
        call.request(1);
        // After an outage, the client waits longer for a busy member.
        Watchdog.Wait start = endpoint.isAwaited() ? null : channel.watchdog().watchStart(this::leave);
        Runnable stay = channel.onLeave(this::move);
        synchronized (this) {
            unregister = () -> {
                stay.run();
                if (start != null) {
                    start.end();
                }
            };
            if (ended) {
                unregister.run();
            }
        }
    }

    private void move(Connection.Move why) {
        if (movable) {
            moved = true;
            cancel();
        } else if (why != Connection.Move.REBALANCED) {
            listener.onRetired();
        }
    }

    @Override
    public synchronized void send(Q message) {
        if (!ended) {
            call.sendMessage(message);
        }
    }

    @Override
    public synchronized void halfClose() {
        if (!ended) {
            call.halfClose();
        }
    }

    @Override
    public void cancel() {
        canceled = true;
        end("canceled by the caller", null);
    }

    @Override
    public void leave() {
        // Mark the failure now, because the caller picks another member next.
        endpoint.failed(ErrorCode.DEADLINE_EXCEEDED, channel);
        canceled = true;
        end("no response", new StoreException(ErrorCode.DEADLINE_EXCEEDED, endpoint.address() + " did not respond"));
    }

    @Override
    public long silentNanos() {
        return channel.watchdog().silentNanos();
    }

    private void end(String why, @Nullable StoreException cause) {
        synchronized (this) {
            ended = true;
        }
        call.cancel(why, cause);
    }

    @Override
    public void onMessage(R message) {
        if (!responded) {
            responded = true;
            endpoint.succeeded();
        }
        listener.onMessage(message);
        request(paced ? 0 : 1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        synchronized (this) {
            ended = true;
            unregister.run();
        }
        if (status.isOk() || moved) {
            listener.onEnd(null);
            return;
        }
        StoreException error = StatusTranslator.of(
                status, trailers, call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), endpoint);
        // The stream has started just as its connection was retired, or needs only the client's newer credential.
        boolean routine =
                (channel.isRetired() && error.code() == ErrorCode.UNREACHABLE) || AuthInterceptor.isReplaced(error);
        if (!canceled && !routine) {
            endpoint.failed(error.code(), channel);
        }
        listener.onEnd(routine && movable ? null : error);
    }
}
