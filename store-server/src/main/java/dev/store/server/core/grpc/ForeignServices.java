package dev.store.server.core.grpc;

import com.google.protobuf.Message;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;

/** Puts third-party gRPC services, whose methods take no caller argument, behind the {@link Gate}. */
public final class ForeignServices {
    private ForeignServices() {}

    /**
     * Wraps a service so that its calls are authorized.
     *
     * @param via the interface that it belongs to, see {@link dev.store.raft.Caller}
     * @param rule the rule for all its methods
     */
    public static ServerServiceDefinition gated(ServerServiceDefinition service, String via, Rule<Message> rule) {
        ServerServiceDefinition.Builder gated = ServerServiceDefinition.builder(service.getServiceDescriptor());
        service.getMethods().forEach(method -> gated.addMethod(gated(messages(method), via, rule)));
        return gated.build();
    }

    private static <A> ServerMethodDefinition<Message, A> gated(
            ServerMethodDefinition<Message, A> method, String via, Rule<Message> rule) {
        GatedMethod<Message> gated = new GatedMethod<>(
                rule, Callers.of(method.getMethodDescriptor(), via), ResponseCheck.of(method.getMethodDescriptor()));
        return method.withServerCallHandler(new AuthorizedHandler<>((call, headers) -> GatedCall.start(
                Callers.gate(call), gated, call, headers, (caller, answers) -> method.getServerCallHandler()
                        .startCall(answers, headers))));
    }

    /** Declares a service public: it holds no stored data, and credentials sent to it are ignored. */
    public static ServerServiceDefinition open(ServerServiceDefinition service) {
        ServerServiceDefinition.Builder open = ServerServiceDefinition.builder(service.getServiceDescriptor());
        service.getMethods().forEach(method -> open.addMethod(open(method)));
        return open.build();
    }

    private static <Q, A> ServerMethodDefinition<Q, A> open(ServerMethodDefinition<Q, A> method) {
        return method.withServerCallHandler(new AuthorizedHandler<>(method.getServerCallHandler()));
    }

    /** All services here take protobuf messages. */
    @SuppressWarnings("unchecked")
    private static <A> ServerMethodDefinition<Message, A> messages(ServerMethodDefinition<?, A> method) {
        return (ServerMethodDefinition<Message, A>) method;
    }
}
