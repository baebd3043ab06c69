package dev.store.server.kernel.auth;

import dev.store.server.kernel.admission.WorkClass;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;

/**
 * Marks the handler of a method that is authorized by a {@link MethodPermission} or was declared public. The client port accepts no
 * other handlers.
 *
 * @param mayWrite whether a call can change stored data
 * @param work decides how long a full member still admits its calls
 * @param <Q> the request type
 * @param <A> the response type
 */
public record AuthorizedHandler<Q, A>(ServerCallHandler<Q, A> handler, boolean mayWrite, WorkClass work)
        implements ServerCallHandler<Q, A> {
    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, A> call, Metadata headers) {
        return handler.startCall(call, headers);
    }

    /** Fails if a method of the service would be served without authorization. */
    public static void requireForAll(ServerServiceDefinition service) {
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            if (!(method.getServerCallHandler() instanceof AuthorizedHandler)) {
                throw new IllegalArgumentException(method.getMethodDescriptor().getFullMethodName()
                        + " has no authorization rule; bind it with ServiceMethods or ThirdPartyServices");
            }
        }
    }
}
