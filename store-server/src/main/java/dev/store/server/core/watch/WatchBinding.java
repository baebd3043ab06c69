package dev.store.server.core.watch;

import com.google.protobuf.Message;
import dev.store.raft.Caller;
import dev.store.server.core.grpc.Rule;
import dev.store.server.core.grpc.ServiceMethods;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A service whose only method is a watch, bound by hand because its responses are frames of already encoded events, and its
 * open streams.
 *
 * @param <Q> requests
 */
public final class WatchBinding<Q extends Message> {
    private final ServiceDescriptor generated;
    private final MethodDescriptor<Q, ?> watch;
    private final String via;
    private final Rule<? super Q> rule;
    private final Factory<Q> factory;
    private final WriteAhead writeAhead = new WriteAhead();
    private final Set<WatchPump<Q>> streams = ConcurrentHashMap.newKeySet();

    /** Makes a stream. */
    public interface Factory<Q> {
        /**
         * Makes the stream of a call.
         *
         * @param caller who opened it
         * @param whenEnded to be told when the stream holds nothing any more
         */
        WatchPump<Q> make(Caller caller, ServerCallStreamObserver<WatchFrame> call, Consumer<WatchPump<Q>> whenEnded);
    }

    /**
     * A binding of the generated service and its method.
     *
     * @param via the interface that it belongs to, see {@link Caller}
     * @param rule lets requests pass that the stream refuses by itself
     */
    public WatchBinding(
            ServiceDescriptor generated,
            MethodDescriptor<Q, ?> watch,
            String via,
            Rule<? super Q> rule,
            Factory<Q> factory) {
        this.generated = generated;
        this.watch = watch;
        this.via = via;
        this.rule = rule;
        this.factory = factory;
    }

    /** The service for a gRPC server. */
    public ServerServiceDefinition definition() {
        return new ServiceMethods(generated, via)
                .open(
                        watch.toBuilder(watch.getRequestMarshaller(), WatchFrame.MARSHALLER)
                                .build(),
                        rule,
                        this::open)
                .bound();
    }

    /** Ends all streams once what was announced before has been written. */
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
