package dev.store.bench.load;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The watch creation workload. Each client has its own stream, on which it creates a watch and cancels it as soon as it
 * is confirmed. An operation completes when the cancellation is confirmed.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public final class WatchCycleWorkload<Q, R> implements Workload {
    private final String name;
    private final Connections connections;
    private final int clients;
    private final Protocol<Q, R> protocol;
    private final List<Cycle> cycles = new ArrayList<>();

    /**
     * The watch messages of one system.
     *
     * @param create builds the request that creates a client's watch
     * @param cancel builds the request that cancels the watch of a response
     * @param created tests whether a response confirms the creation
     * @param canceled tests whether a response confirms the cancellation
     */
    public record Protocol<Q, R>(
            MethodDescriptor<Q, R> method,
            IntFunction<Q> create,
            Function<R, Q> cancel,
            Predicate<R> created,
            Predicate<R> canceled) {}

    /** Creates a workload for {@code clients} clients that use the given protocol. */
    public WatchCycleWorkload(String name, Connections connections, int clients, Protocol<Q, R> protocol) {
        this.name = name;
        this.connections = connections;
        this.clients = clients;
        this.protocol = protocol;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void prepare() {
        for (int client = 0; client < clients; client++) {
            cycles.add(new Cycle(client));
        }
    }

    @Override
    public Operation operation() {
        return (client, done) -> cycles.get(client).begin(done);
    }

    @Override
    public void close() {
        cycles.forEach(Cycle::closeStream);
    }

    /** The stream of one client. It needs no lock, because the client has one operation in flight at a time. */
    private final class Cycle implements StreamObserver<R> {
        private final Q create;
        private final StreamObserver<Q> requests;
        private boolean open;
        private volatile Operation.@Nullable Callback waiting;
        private volatile @Nullable String failure;

        Cycle(int client) {
            this.create = protocol.create().apply(client);
            this.requests = ClientCalls.asyncBidiStreamingCall(
                    connections.of(client).newCall(protocol.method(), CallOptions.DEFAULT), this);
        }

        void begin(Operation.Callback done) {
            String ended = failure;
            if (ended != null) {
                done.failed(ended);
                return;
            }
            waiting = done;
            requests.onNext(create);
        }

        void closeStream() {
            if (failure == null) {
                // An etcd watch stream stays open after a half-close, so cancel it.
                requests.onError(Status.CANCELLED
                        .withDescription("the workload has finished")
                        .asException());
            }
        }

        @Override
        public void onNext(R response) {
            if (protocol.canceled().test(response)) {
                respond(open ? null : "WATCH_REFUSED");
                return;
            }
            if (protocol.created().test(response)) {
                open = true;
                requests.onNext(protocol.cancel().apply(response));
            }
        }

        @Override
        public void onError(Throwable error) {
            failure = Failures.code(error);
            respond(failure);
        }

        @Override
        public void onCompleted() {
            failure = "STREAM_ENDED";
            respond(failure);
        }

        private void respond(@Nullable String error) {
            open = false;
            Operation.Callback done = waiting;
            if (done != null) {
                waiting = null;
                if (error == null) {
                    done.succeeded();
                } else {
                    done.failed(error);
                }
            }
        }
    }
}
