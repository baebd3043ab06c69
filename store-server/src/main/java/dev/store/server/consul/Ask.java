package dev.store.server.consul;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.server.http.Calls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One request, and the way to what answers it.
 *
 * @param rest what follows the path of the route, as it was sent
 * @param from IP address of the caller
 * @param store makes calls in the name of the caller, which end when he has gone
 */
record Ask(
        ServiceRequestContext context,
        HttpMethod method,
        String rest,
        Params params,
        HttpData body,
        String from,
        Channel store,
        Backend backend) {
    private static final Duration CALL_LIMIT = Duration.ofSeconds(10);

    /** The namespace; Store and Consul give the same one to those who name none. */
    String namespace() {
        return params.text("ns");
    }

    /** What follows the path of the route as a text; fails if there is nothing. */
    String name(String what) {
        String name = Percent.path(rest).toStringUtf8();
        if (name.isEmpty()) {
            throw ConsulException.badRequest("Missing " + what);
        }
        return name;
    }

    /** How fresh the answer must be. */
    ReadOptions read() {
        if (params.has("stale") && params.has("consistent")) {
            throw ConsulException.badRequest("Cannot specify ?stale with ?consistent, conflicting semantics.");
        }
        return ReadOptions.newBuilder()
                .setConsistency(
                        params.has("stale")
                                ? ReadConsistency.READ_CONSISTENCY_SERIALIZABLE
                                : ReadConsistency.READ_CONSISTENCY_LINEARIZABLE)
                .build();
    }

    /** Makes a call with one answer. */
    <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return Calls.call(
                store.newCall(method, options().withDeadlineAfter(CALL_LIMIT.toMillis(), TimeUnit.MILLISECONDS)),
                request);
    }

    /** The same for a read, which the member gives up by itself: a deadline would cost a twentieth of a resolve. */
    <Q, A> CompletableFuture<A> look(MethodDescriptor<Q, A> method, Q request) {
        return Calls.call(store.newCall(method, options()), request);
    }

    /** Makes a call with many answers; completes after the last one. */
    <Q, A> CompletableFuture<Void> stream(MethodDescriptor<Q, A> method, Q request, Consumer<A> each) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        ClientCalls.asyncServerStreamingCall(store.newCall(method, options()), request, new Each<>(each, end));
        return end;
    }

    /** The same result, delivered on the request's event loop. */
    <T> CompletableFuture<T> onEventLoop(CompletableFuture<T> result) {
        if (result.isDone() && context.eventLoop().inEventLoop()) {
            return result;
        }
        return result.whenCompleteAsync((value, failure) -> {}, context.eventLoop());
    }

    /** Answers are dealt with on the connection's own thread, not on those that they come from. */
    CallOptions options() {
        return CallOptions.DEFAULT.withExecutor(context.eventLoop());
    }

    private record Each<A>(Consumer<A> each, CompletableFuture<Void> end) implements StreamObserver<A> {
        @Override
        public void onNext(A message) {
            try {
                each.accept(message);
            } catch (RuntimeException e) {
                end.completeExceptionally(e);
                throw Status.CANCELLED.withCause(e).asRuntimeException();
            }
        }

        @Override
        public void onError(Throwable failure) {
            end.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            end.complete(null);
        }
    }
}
