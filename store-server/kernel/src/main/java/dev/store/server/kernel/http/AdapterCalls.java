package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessGrpc;
import dev.store.api.v1.LoginRequest;
import dev.store.api.v1.LoginResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.raft.access.RequiredPermission;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.grpc.GrpcPort;
import dev.store.server.kernel.grpc.LocalChannel;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Lets HTTP protocol adapters call the node's gRPC services in process. The calls go through a {@link LocalChannel}, on
 * behalf of the sender of an HTTP request.
 */
public final class AdapterCalls implements AutoCloseable {
    /** The interface name of HTTP requests that belong to no protocol adapter. */
    private static final String HTTP = "http";

    private static final AttributeKey<String> INTERFACE = AttributeKey.valueOf("store-interface");
    private static final AttributeKey<WorkClass> WORK = AttributeKey.valueOf("store-work");
    private static final int LIMIT_SECONDS = 10;

    private final LocalChannel channel;
    private final GrpcPort grpc;

    AdapterCalls(GrpcPort grpc) throws IOException {
        this.grpc = grpc;
        channel = new LocalChannel(grpc);
    }

    /** Returns a channel whose calls are authenticated as the sender of the request. By default, its event loop gets their responses. */
    public Channel channelFor(ServiceRequestContext request) {
        return ClientInterceptors.intercept(channel.as(client(request)), new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                // Every gRPC call is authorized.
                PermissionChecks.markChecked(request);
                return next.newCall(
                        method, options.getExecutor() == null ? options.withExecutor(request.eventLoop()) : options);
            }
        });
    }

    /** Makes a unary call. */
    public static <Q, A> CompletableFuture<A> call(Channel channel, MethodDescriptor<Q, A> method, Q message) {
        return call(
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(LIMIT_SECONDS, TimeUnit.SECONDS)),
                message);
    }

    /** Makes a unary call that the caller has created with its own options, and has not started. */
    public static <Q, A> CompletableFuture<A> call(ClientCall<Q, A> call, Q message) {
        CompletableFuture<A> response = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(call, message, new StreamObserver<A>() {
            @Override
            public void onNext(A value) {
                response.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                response.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                // The future was completed in onNext.
            }
        });
        return response;
    }

    /** Exchanges a password for a token, on behalf of the sender of a request. */
    CompletableFuture<LoginResponse> logIn(ServiceRequestContext request, LoginRequest login) {
        return call(channel.unauthenticated(client(request)), AccessGrpc.getLoginMethod(), login);
    }

    /** The authorizer of the calls. */
    Authorizer authorizer() {
        return grpc.authorizer();
    }

    /** The class of work of a method, which a route that merely forwards to it has too. */
    public WorkClass workClass(MethodDescriptor<?, ?> method) {
        return grpc.workClass(method);
    }

    /** The IP address that a request came from. */
    public String clientAddress(ServiceRequestContext request) {
        return HttpClientInfo.of(request).address();
    }

    /**
     * Checks a permission for an operation that makes no gRPC call. Completes with the caller, or fails with the
     * denial.
     */
    public CompletableFuture<Caller> authorize(ServiceRequestContext request, RequiredPermission required) {
        return authorize(request, (permissions, caller) -> permissions.require(required));
    }

    /**
     * Like the other overload, with an arbitrary check of the caller's permissions. The check throws to deny the
     * request.
     */
    public CompletableFuture<Caller> authorize(ServiceRequestContext request, BiConsumer<PermissionSet, Caller> check) {
        PermissionChecks.markChecked(request);
        return authenticate(request, check);
    }

    /** Completes with the sender of a request. No permission is checked, so the route must still make an authorized call. */
    public CompletableFuture<Caller> identify(ServiceRequestContext request) {
        return authenticate(request, (permissions, caller) -> {});
    }

    /** Reports the denial of a request, with its sender and interface. */
    void reportDenial(ServiceRequestContext request, StoreException denial) {
        var _ = authenticate(request, (permissions, caller) -> {
            throw denial;
        });
    }

    private CompletableFuture<Caller> authenticate(
            ServiceRequestContext request, BiConsumer<PermissionSet, Caller> check) {
        return channel.authorize(client(request), HTTP, check);
    }

    /** Names the interface that a request belongs to, for the audit log and for the records that the request writes. */
    static void setInterface(ServiceRequestContext request, String via) {
        request.setAttr(INTERFACE, via);
    }

    /** Notes the class of a request, which the calls on its behalf inherit. */
    static void setWorkClass(ServiceRequestContext request, WorkClass work) {
        request.setAttr(WORK, work);
    }

    private static String via(ServiceRequestContext request) {
        return Objects.requireNonNullElse(request.attr(INTERFACE), HTTP);
    }

    /** The query is left out, because it may hold a token. */
    private static String route(ServiceRequestContext request) {
        return request.method() + " " + request.path();
    }

    private static LocalChannel.Client client(ServiceRequestContext request) {
        HttpClientInfo origin = HttpClientInfo.of(request);
        RequestHeaders headers = request.request().headers();
        return new LocalChannel.Client(
                new LocalChannel.Peer(origin.address(), origin.certificateName(), origin.encrypted()),
                headers.get(HttpHeaderNames.AUTHORIZATION),
                via(request),
                route(request),
                Objects.requireNonNullElse(request.attr(WORK), WorkClass.CHANGE),
                headers.get("traceparent"),
                headers.get("tracestate"));
    }

    @Override
    public void close() {
        channel.close();
    }
}
