package dev.store.server.kernel.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.store.raft.Caller;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.AuditedCall;
import dev.store.server.kernel.auth.AuthorizedCall;
import dev.store.server.kernel.auth.AuthorizedHandler;
import dev.store.server.kernel.auth.AuthorizedMethod;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.CallerResolver;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.auth.ResponseCheck;
import dev.store.server.kernel.stream.PipelinedStream;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Binds the methods of a gRPC service to handlers that receive the authenticated {@link Caller} as an argument. gRPC's
 * generated base classes pass only the request, and keep everything else in a thread-local context.
 */
public final class ServiceMethods {
    private final ServiceDescriptor generated;
    private final String via;
    private final WorkClass work;
    private final List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();

    /** Handles a unary request. A thrown exception is treated like a failed future. */
    @FunctionalInterface
    public interface UnaryHandler<Q, A> {
        CompletableFuture<A> unary(Caller caller, Q request);
    }

    /** Handles a request by writing any number of responses to the call, at any time. */
    @FunctionalInterface
    public interface StreamingHandler<Q, A> {
        void serve(Caller caller, Q request, ServerCallStreamObserver<A> call);
    }

    /** Opens a stream of requests. Each request may name its own namespace, see {@link Caller#in}. */
    @FunctionalInterface
    public interface BidiHandler<Q, A> {
        StreamObserver<Q> open(Caller caller, ServerCallStreamObserver<A> call);
    }

    /**
     * Starts a service with no methods bound. Its methods are {@linkplain WorkClass#CHANGE changes}, unless {@link #as} says otherwise.
     *
     * @param via the interface that it belongs to, see {@link Caller}
     */
    public ServiceMethods(ServiceDescriptor generated, String via) {
        this(generated, via, WorkClass.CHANGE);
    }

    /** Starts a service whose methods have another class of work. */
    public ServiceMethods(ServiceDescriptor generated, String via, WorkClass work) {
        this.generated = generated;
        this.via = via;
        this.work = work;
    }

    /** Declares the class of work of the method that was added last. */
    public ServiceMethods as(WorkClass other) {
        methods.add(reclassified(methods.remove(methods.size() - 1), other));
        return this;
    }

    private static <Q, A> ServerMethodDefinition<Q, A> reclassified(
            ServerMethodDefinition<Q, A> method, WorkClass work) {
        AuthorizedHandler<Q, A> bound = (AuthorizedHandler<Q, A>) method.getServerCallHandler();
        return method.withServerCallHandler(new AuthorizedHandler<>(bound.handler(), bound.mayWrite(), work));
    }

    /** Adds a unary method. */
    public <Q extends Message, A> ServiceMethods unary(
            MethodDescriptor<Q, A> method, MethodPermission<? super Q> rule, UnaryHandler<Q, A> response) {
        return serve(
                method,
                rule,
                (caller, request, call) -> UnaryResponses.respond(call, () -> response.unary(caller, request)));
    }

    /** Adds a unary method whose handler returns a serialized response. */
    public <Q extends Message> ServiceMethods unaryEncoded(
            MethodDescriptor<Q, ?> method, MethodPermission<? super Q> rule, UnaryHandler<Q, ByteString> response) {
        return unary(encoded(method), rule, response);
    }

    /** Adds a single-request method whose handler writes serialized responses. */
    public <Q extends Message> ServiceMethods serveEncoded(
            MethodDescriptor<Q, ?> method, MethodPermission<? super Q> rule, StreamingHandler<Q, ByteString> serve) {
        return serve(encoded(method), rule, serve);
    }

    /** Adds a single-request method, either unary or server-streaming. */
    public <Q extends Message, A> ServiceMethods serve(
            MethodDescriptor<Q, A> method, MethodPermission<? super Q> rule, StreamingHandler<Q, A> serve) {
        CallerResolver callers = CallerResolver.of(method, via);
        boolean once = method.getType() == MethodDescriptor.MethodType.UNARY;
        return add(method, rule, callers, connected -> {
            ServerCalls.ServerStreamingMethod<Q, A> start = (request, responses) -> serve.serve(
                    callers.of(connected, request).until(of(responses)::isCancelled), request, of(responses));
            return once ? ServerCalls.asyncUnaryCall(start::invoke) : ServerCalls.asyncServerStreamingCall(start);
        });
    }

    /** Adds a bidirectional streaming method. Each request is checked against the rule. */
    public <Q extends Message, A> ServiceMethods open(
            MethodDescriptor<Q, A> method, MethodPermission<? super Q> rule, BidiHandler<Q, A> open) {
        return openWithHeaders(method, rule, headers -> open);
    }

    /** Like {@link #open}, for a handler that depends on the headers of the call. */
    public <Q extends Message, A> ServiceMethods openWithHeaders(
            MethodDescriptor<Q, A> method,
            MethodPermission<? super Q> rule,
            Function<Metadata, BidiHandler<Q, A>> open) {
        return add(method, rule, CallerResolver.of(method, via), caller -> (call, headers) -> {
            BidiHandler<Q, A> handler = open.apply(headers);
            return ServerCalls.<Q, A>asyncBidiStreamingCall(
                            responses -> handler.open(caller.until(of(responses)::isCancelled), of(responses)))
                    .startCall(call, headers);
        });
    }

    /**
     * Adds a streaming method with one response per request, see {@link PipelinedStream}.
     *
     * @param maxInFlight the maximum number of requests in flight
     */
    public <Q extends Message, A> ServiceMethods pipelined(
            MethodDescriptor<Q, A> method,
            MethodPermission<? super Q> rule,
            int maxInFlight,
            UnaryHandler<Q, A> response) {
        return pipelined(method, rule, maxInFlight, () -> response);
    }

    /** Like the other overload, with a new handler for each stream. */
    public <Q extends Message, A> ServiceMethods pipelined(
            MethodDescriptor<Q, A> method,
            MethodPermission<? super Q> rule,
            int maxInFlight,
            Supplier<UnaryHandler<Q, A>> handlers) {
        CallerResolver callers = CallerResolver.of(method, via);
        return open(method, rule, (caller, call) -> {
            UnaryHandler<Q, A> response = handlers.get();
            return PipelinedStream.start(
                    call, maxInFlight, request -> response.unary(callers.of(caller, request), request));
        });
    }

    private <Q extends Message, A> ServiceMethods add(
            MethodDescriptor<Q, A> method,
            MethodPermission<? super Q> rule,
            CallerResolver callers,
            Function<Caller, ServerCallHandler<Q, A>> handler) {
        boolean once = method.getType() == MethodDescriptor.MethodType.UNARY;
        AuthorizedMethod<Q> authorized = new AuthorizedMethod<>(rule, callers, ResponseCheck.of(asGenerated(method)));
        ServerCallHandler<Q, A> checked = (call, headers) -> {
            Authorizer authorizer = CallerResolver.authorizer(call);
            // A stream may still be open when access control is turned on, so it is always wrapped. Unary calls are
            // short, and skip the wrapper while access control is off.
            BiFunction<Caller, ServerCall<Q, A>, ServerCall.Listener<Q>> serve =
                    (caller, served) -> AuditedCall.handler(authorizer, rule, caller, handler.apply(caller))
                            .startCall(served, headers);
            return once && authorizer.isAccessControlOff()
                    ? serve.apply(callers.of(authorizer, call, headers).caller(), call)
                    : AuthorizedCall.start(authorizer, authorized, call, headers, serve);
        };
        boolean mayWrite = rule.auditCategory() != MethodPermission.AuditCategory.NEVER;
        methods.add(ServerMethodDefinition.create(method, new AuthorizedHandler<>(checked, mayWrite, work)));
        return this;
    }

    /** The method with its generated marshallers, which know the message types. */
    private MethodDescriptor<?, ?> asGenerated(MethodDescriptor<?, ?> method) {
        return generated.getMethods().stream()
                .filter(candidate -> candidate.getFullMethodName().equals(method.getFullMethodName()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        method.getFullMethodName() + " is not a method of " + generated.getName()));
    }

    private static <A> ServerCallStreamObserver<A> of(StreamObserver<A> responses) {
        return (ServerCallStreamObserver<A>) responses;
    }

    /** The method with responses that are already serialized. */
    public static <Q> MethodDescriptor<Q, ByteString> encoded(MethodDescriptor<Q, ?> method) {
        return method.toBuilder(
                        method.getRequestMarshaller(), new EncodedMarshaller<>(ByteString::size, ZeroCopy::write))
                .build();
    }

    /** Builds the service definition. Fails unless every method is bound. */
    public ServerServiceDefinition bound() {
        if (methods.size() != generated.getMethods().size()) {
            throw new IllegalStateException("methods of " + generated.getName() + ": " + methods.size() + " (expected: "
                    + generated.getMethods().size() + ")");
        }
        ServiceDescriptor.Builder service =
                ServiceDescriptor.newBuilder(generated.getName()).setSchemaDescriptor(generated.getSchemaDescriptor());
        methods.forEach(method -> service.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder bound = ServerServiceDefinition.builder(service.build());
        methods.forEach(bound::addMethod);
        return bound.build();
    }
}
