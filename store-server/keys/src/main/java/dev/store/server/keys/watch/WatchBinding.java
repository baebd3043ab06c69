package dev.store.server.keys.watch;

import com.google.protobuf.Message;
import dev.store.raft.Caller;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Binds a gRPC service whose only method is a watch, and tracks its open streams. The binding is manual because the
 * responses are frames of already serialized events.
 *
 * @param <Q> the request type
 */
public final class WatchBinding<Q extends Message> {
    private final ServiceDescriptor generated;
    private final MethodDescriptor<Q, ?> watch;
    private final String via;
    private final MethodPermission<? super Q> methodPermission;
    private final Factory<Q> factory;
    private final WriteWindows writeAhead = new WriteWindows();
    private final Set<WatchPump<Q>> streams = ConcurrentHashMap.newKeySet();

    /** Creates the stream of a call. */
    public interface Factory<Q> {
        /**
         * Creates a stream.
         *
         * @param caller the caller that opened it
         * @param whenEnded called when the stream has released its resources
         */
        WatchPump<Q> make(Caller caller, ServerCallStreamObserver<WatchFrame> call, Consumer<WatchPump<Q>> whenEnded);
    }

    /**
     * Creates a binding for a generated service and its watch method.
     *
     * @param via the interface that it belongs to, see {@link Caller}
     * @param methodPermission the method's rule; it must pass denied requests on to the stream, which rejects them individually
     */
    public WatchBinding(
            ServiceDescriptor generated,
            MethodDescriptor<Q, ?> watch,
            String via,
            MethodPermission<? super Q> methodPermission,
            Factory<Q> factory) {
        this.generated = generated;
        this.watch = watch;
        this.via = via;
        this.methodPermission = methodPermission;
        this.factory = factory;
    }

    /** The service definition for a gRPC server. */
    public ServerServiceDefinition definition() {
        return new ServiceMethods(generated, via)
                .open(
                        watch.toBuilder(watch.getRequestMarshaller(), WatchFrame.MARSHALLER)
                                .build(),
                        methodPermission,
                        this::open)
                .as(WorkClass.SUBSCRIPTION)
                .bound();
    }

    /** Closes all streams after their pending events have been written. */
    public void stop() {
        streams.forEach(WatchPump::stop);
    }

    private StreamObserver<Q> open(Caller caller, ServerCallStreamObserver<WatchFrame> call) {
        int share = writeAhead.take();
        call.setOnReadyThreshold(share);
        WatchPump<Q> stream = factory.make(caller, call, ended -> {
            streams.remove(ended);
            writeAhead.giveBack(share);
        });
        streams.add(stream);
        stream.start();
        return stream;
    }
}
