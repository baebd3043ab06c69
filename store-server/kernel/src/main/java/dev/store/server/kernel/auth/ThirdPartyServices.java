package dev.store.server.kernel.auth;

import com.google.protobuf.Message;
import dev.store.server.kernel.admission.WorkClass;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;

/** Puts third-party gRPC services, whose methods take no caller argument, behind the {@link Authorizer}. */
public final class ThirdPartyServices {
    private ThirdPartyServices() {}

    /**
     * Wraps a service so that its calls are authorized.
     *
     * @param via the interface that it belongs to, see {@link dev.store.raft.Caller}
     * @param methodPermission the rule for all its methods
     */
    public static ServerServiceDefinition authorized(
            ServerServiceDefinition service, String via, MethodPermission<Message> methodPermission) {
        ServerServiceDefinition.Builder authorized = ServerServiceDefinition.builder(service.getServiceDescriptor());
        service.getMethods()
                .forEach(method -> authorized.addMethod(authorized(messages(method), via, methodPermission)));
        return authorized.build();
    }

    private static <A> ServerMethodDefinition<Message, A> authorized(
            ServerMethodDefinition<Message, A> method, String via, MethodPermission<Message> methodPermission) {
        AuthorizedMethod<Message> authorized = new AuthorizedMethod<>(
                methodPermission,
                CallerResolver.of(method.getMethodDescriptor(), via),
                ResponseCheck.of(method.getMethodDescriptor()));
        ServerCallHandler<Message, A> checked = (call, headers) -> AuthorizedCall.start(
                CallerResolver.authorizer(call),
                authorized,
                call,
                headers,
                (caller, responses) -> method.getServerCallHandler().startCall(responses, headers));
        return method.withServerCallHandler(new AuthorizedHandler<>(checked, false, WorkClass.CHANGE));
    }

    /**
     * Declares a service public: it holds no stored data, and credentials sent to it are ignored. Its unary methods are probes, and
     * count as administration. Its streams count as subscriptions.
     */
    public static ServerServiceDefinition open(ServerServiceDefinition service) {
        ServerServiceDefinition.Builder open = ServerServiceDefinition.builder(service.getServiceDescriptor());
        service.getMethods().forEach(method -> open.addMethod(open(method)));
        return open.build();
    }

    private static <Q, A> ServerMethodDefinition<Q, A> open(ServerMethodDefinition<Q, A> method) {
        WorkClass work = method.getMethodDescriptor().getType().serverSendsOneMessage()
                ? WorkClass.ADMINISTRATION
                : WorkClass.SUBSCRIPTION;
        return method.withServerCallHandler(new AuthorizedHandler<>(method.getServerCallHandler(), false, work));
    }

    /** All services here take protobuf messages. */
    @SuppressWarnings("unchecked")
    private static <A> ServerMethodDefinition<Message, A> messages(ServerMethodDefinition<?, A> method) {
        return (ServerMethodDefinition<Message, A>) method;
    }
}
