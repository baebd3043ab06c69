package dev.store.server.kernel.auth;

import com.google.protobuf.ByteString;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.PutResponse;
import dev.store.api.v1.RangeRequest;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchRequest;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Fake services that record the requests they receive, and respond when a test tells them to. */
final class RecordingServices {
    private static final AccessKind KEYS = AccessKind.ACCESS_KIND_KEYS;

    private static final MethodPermission<RangeRequest> RANGE = MethodPermission.read(
            KEYS, request -> NameRange.of(request.getRange().getKeys()));

    final List<String> served = new ArrayList<>();
    final CompletableFuture<GetResponse> got = new CompletableFuture<>();
    final CompletableFuture<PutResponse> put = new CompletableFuture<>();
    /** The deadline of the last get. */
    @Nullable
    Deadline deadline;

    /** The open streams, oldest first. */
    final List<ServerCallStreamObserver<?>> calls = new ArrayList<>();

    InProcessServerBuilder addTo(InProcessServerBuilder port) {
        return port.addService(new ServiceMethods(
                                only(
                                        KVGrpc.getServiceDescriptor(),
                                        KVGrpc.getGetMethod(),
                                        KVGrpc.getPutMethod(),
                                        KVGrpc.getStreamRangeMethod()),
                                Caller.STORE)
                        .unary(
                                KVGrpc.getGetMethod(),
                                MethodPermission.read(KEYS, RecordingServices::name),
                                this::served)
                        .unary(
                                KVGrpc.getPutMethod(),
                                MethodPermission.write(
                                        KEYS,
                                        request -> NameRange.of(request.getPut().getKey())),
                                (caller, request) -> put)
                        .serve(KVGrpc.getStreamRangeMethod(), RANGE, (caller, request, call) -> {
                            served.add("range "
                                    + request.getRange().getKeys().getPrefix().toStringUtf8());
                            remember(call);
                        })
                        .bound())
                .addService(new ServiceMethods(
                                only(LeaseGrpc.getServiceDescriptor(), LeaseGrpc.getKeepAliveMethod()), Caller.STORE)
                        .open(LeaseGrpc.getKeepAliveMethod(), MethodPermission.writeLeases(), (caller, call) -> {
                            remember(call);
                            return requests(request -> "keep alive");
                        })
                        .bound())
                .addService(new ServiceMethods(
                                only(WatchGrpc.getServiceDescriptor(), WatchGrpc.getWatchMethod()), Caller.STORE)
                        .open(
                                WatchGrpc.getWatchMethod(),
                                MethodPermission.<WatchRequest>reads((permissions, caller, request) ->
                                                permissions.require(RequiredPermission.read(
                                                        KEYS, "default", NameRange.of(key(request)))))
                                        .perRequest(),
                                (caller, call) -> {
                                    remember(call);
                                    return requests(
                                            request -> "watch " + key(request).toStringUtf8());
                                })
                        .bound());
    }

    private CompletableFuture<GetResponse> served(Caller caller, GetRequest request) {
        String key = request.getKey().toStringUtf8();
        if (key.equals("app/defect")) {
            throw new IllegalStateException("a defect");
        }
        served.add("get " + key);
        deadline = Context.current().getDeadline();
        return got;
    }

    private static NameRange name(GetRequest request) {
        if (request.getKey().toStringUtf8().equals("must not be judged")) {
            throw new AssertionError("judged");
        }
        return NameRange.of(request.getKey());
    }

    private <Q> StreamObserver<Q> requests(Function<Q, String> words) {
        return new StreamObserver<>() {
            @Override
            public void onNext(Q request) {
                served.add(words.apply(request));
            }

            @Override
            public void onError(Throwable failure) {
                // The call's cancel handler has already been notified.
            }

            @Override
            public void onCompleted() {
                served.add("end");
            }
        };
    }

    private void remember(ServerCallStreamObserver<?> call) {
        call.setOnCancelHandler(() -> served.add("gone"));
        calls.add(call);
    }

    /** Sends a response on the first stream. */
    @SuppressWarnings("unchecked")
    <A> void respond(A respond) {
        ((ServerCallStreamObserver<A>) calls.get(0)).onNext(respond);
    }

    static ByteString key(WatchRequest request) {
        return request.getCreate().getKeys().getKey();
    }

    private static ServiceDescriptor only(ServiceDescriptor service, MethodDescriptor<?, ?>... methods) {
        ServiceDescriptor.Builder part = ServiceDescriptor.newBuilder(service.getName());
        List.of(methods).forEach(part::addMethod);
        return part.build();
    }
}
