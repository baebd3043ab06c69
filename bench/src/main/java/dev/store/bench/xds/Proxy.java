package dev.store.bench.xds;

import dev.store.bench.xds.EndpointRequest.Names;
import dev.store.bench.xds.EndpointRequest.Response;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A simulated xDS client that subscribes to the endpoints of some services, and ACKs every response. */
public final class Proxy {
    private final String name;
    private final Set<String> services;
    private final Names names;
    private final BiConsumer<Proxy, Response> listener;
    private volatile @Nullable Stream open;

    /** Creates a proxy that only ACKs its responses. */
    public Proxy(String name, List<String> services) {
        this(name, services, (proxy, response) -> {});
    }

    /** Creates a proxy that passes each response to {@code listener}. */
    Proxy(String name, List<String> services, BiConsumer<Proxy, Response> listener) {
        this.name = name;
        this.services = Set.copyOf(services);
        this.names = Names.of(services);
        this.listener = listener;
    }

    boolean subscribesTo(String service) {
        return services.contains(service);
    }

    /** Returns whether the proxy has received all its services since it last connected. */
    public boolean isComplete() {
        Stream stream = open;
        return stream != null && stream.resources.get() >= services.size();
    }

    public void connect(ManagedChannel channel) {
        Stream stream = new Stream();
        open = stream;
        stream.requests = ClientCalls.asyncBidiStreamingCall(
                channel.newCall(EndpointRequest.METHOD, CallOptions.DEFAULT), stream);
        stream.requests.onNext(new EndpointRequest(name, "", "", names));
    }

    /** Detaches from the stream, so that closing the connection is not reported as an error. */
    public void detach() {
        open = null;
    }

    private final class Stream implements StreamObserver<Response> {
        private volatile @Nullable StreamObserver<EndpointRequest> requests;
        private final AtomicInteger resources = new AtomicInteger();

        @Override
        public void onNext(Response response) {
            StreamObserver<EndpointRequest> to = requests;
            if (open == this && to != null) {
                resources.addAndGet(response.resources());
                listener.accept(Proxy.this, response);
                to.onNext(new EndpointRequest(name, response.version(), response.nonce(), names));
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (open == this) {
                System.err.println("bench: " + name + ": " + failure.getMessage());
            }
        }

        @Override
        public void onCompleted() {}
    }
}
