package dev.store.server.kernel.memory;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.concurrent.FatalErrors;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Charges the large responses of all calls to the {@link ResponseMemory}, and delays them while it is full. It must be
 * installed where messages are already serialized.
 */
public final class LargeResponseInterceptor implements ServerInterceptor {
    /** How long a response that is already built waits for room. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ResponseMemory memory;
    private final Consumer<SocketAddress> disconnect;
    private final Duration timeout;
    private final Set<String> writes = ConcurrentHashMap.newKeySet();

    /**
     * @param disconnect closes the connection from an address
     */
    public LargeResponseInterceptor(ResponseMemory memory, Consumer<SocketAddress> disconnect, Duration timeout) {
        this.memory = memory;
        this.disconnect = disconnect;
        this.timeout = timeout;
    }

    /** Declares a method that can write. If its only response is dropped, the error must not say that nothing was changed. */
    public void addWrite(MethodDescriptor<?, ?> method) {
        if (method.getType().serverSendsOneMessage()) {
            writes.add(method.getFullMethodName());
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        CountedCall<Q, A> counted = new CountedCall<>(call);
        CountedListener<Q> listener = new CountedListener<>(next.startCall(counted, headers), counted);
        counted.listener = listener;
        return listener;
    }

    private static int size(Object message) {
        if (message instanceof InputStream bytes && message instanceof KnownLength) {
            try {
                return bytes.available();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot happen in memory", e);
            }
        }
        return 0;
    }

    private record Close(Status status, Metadata trailers) {}

    private final class CountedCall<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
        private volatile ServerCall.@Nullable Listener<Q> listener;
        private volatile boolean waits;
        private volatile boolean requested;
        private volatile boolean ended;
        // Guarded by this.
        private final ArrayDeque<ResponseMemory.Reservation> held = new ArrayDeque<>(0);
        private final ArrayDeque<A> parked = new ArrayDeque<>(0);
        private @Nullable Close close;
        private boolean refused;

        CountedCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A message) {
            int bytes = size(message);
            if (!waits && (bytes < ResponseMemory.COUNTED_BYTES || memory.hasRoom())) {
                write(message, bytes);
                return;
            }
            synchronized (this) {
                if (refused || ended) {
                    return;
                }
                if (memory.park(bytes)) {
                    parked.add(message);
                    if (waits) {
                        return;
                    }
                    waits = true;
                } else {
                    refused = true;
                }
            }
            if (waits) {
                awaitRoom();
            } else {
                refuse();
            }
        }

        private void awaitRoom() {
            var _ = memory.awaitRoom(timeout).whenComplete((room, failure) -> {
                if (failure == null) {
                    writeParked();
                } else if (getMethodDescriptor().getType().serverSendsOneMessage()) {
                    synchronized (this) {
                        dropParked();
                        refused = true;
                    }
                    refuse();
                } else if (!ended) {
                    // Keep waiting: a closed stream would lose its position, and clients that do not read are
                    // eventually disconnected.
                    awaitRoom();
                }
            });
        }

        private void writeParked() {
            while (true) {
                A message;
                Close last;
                synchronized (this) {
                    message = parked.poll();
                    last = close;
                    if (message == null) {
                        waits = false;
                        close = null;
                    }
                }
                if (message == null) {
                    if (last != null) {
                        super.close(last.status, last.trailers);
                    }
                    return;
                }
                int bytes = size(message);
                memory.unpark(bytes);
                write(message, bytes);
            }
        }

        private synchronized void dropParked() {
            parked.forEach(message -> memory.unpark(size(message)));
            parked.clear();
        }

        private void refuse() {
            StoreException reason = memory.overloadedError();
            if (writes.contains(getMethodDescriptor().getFullMethodName())) {
                reason = new StoreException(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "the request was executed, but there is no room for its response; " + reason.getMessage());
            }
            StatusRuntimeException told = GrpcErrors.toGrpc(reason);
            Metadata trailers = told.getTrailers();
            super.close(told.getStatus(), trailers == null ? new Metadata() : trailers);
        }

        private void write(A message, int bytes) {
            if (bytes < ResponseMemory.COUNTED_BYTES) {
                super.sendMessage(message);
                return;
            }
            ResponseMemory.Reservation response = memory.hold(bytes, this::disconnect);
            synchronized (this) {
                held.add(response);
            }
            try {
                super.sendMessage(message);
            } catch (OutOfMemoryError e) {
                FatalErrors.escalate(e);
                throw e;
            }
            if (ended) {
                release();
            }
        }

        private void disconnect() {
            SocketAddress caller = getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            if (caller != null) {
                disconnect.accept(caller);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            synchronized (this) {
                if (refused) {
                    return;
                }
                if (waits) {
                    close = new Close(status, trailers);
                    return;
                }
            }
            super.close(status, trailers);
        }

        @Override
        public boolean isReady() {
            if (waits || !super.isReady()) {
                return false;
            }
            if (memory.hasRoom() || !memory.isCrowded()) {
                return true;
            }
            if (!requested) {
                requested = true;
                var _ = memory.awaitRoom(timeout).whenComplete((room, failure) -> {
                    requested = false;
                    ServerCall.Listener<Q> told = listener;
                    if (told != null && !ended) {
                        told.onReady();
                    }
                });
            }
            return false;
        }

        /** Releases the reservations, because everything that was written has left this process. */
        private void release() {
            while (true) {
                ResponseMemory.Reservation response;
                synchronized (this) {
                    response = held.poll();
                }
                if (response == null) {
                    return;
                }
                memory.release(response);
            }
        }

        private void end() {
            ended = true;
            dropParked();
            release();
        }
    }

    private static final class CountedListener<Q>
            extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Q> {
        private final CountedCall<Q, ?> call;

        CountedListener(ServerCall.Listener<Q> listener, CountedCall<Q, ?> call) {
            super(listener);
            this.call = call;
        }

        /** Called when less than 32 KiB of the call remain to be written, and therefore after each counted response. */
        @Override
        public void onReady() {
            call.release();
            super.onReady();
        }

        @Override
        public void onCancel() {
            call.end();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            call.end();
            super.onComplete();
        }
    }
}
