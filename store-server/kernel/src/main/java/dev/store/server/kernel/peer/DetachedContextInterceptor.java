package dev.store.server.kernel.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.MethodDescriptor;

/**
 * Detaches peer calls from the gRPC context of the client call that caused them. Otherwise gRPC would cancel a peer
 * call together with that client call, although several clients may be waiting for its response. Its callbacks would
 * also run in the cancelled context, so their own calls would be cancelled immediately.
 */
final class DetachedContextInterceptor implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        Context before = Context.ROOT.attach();
        try {
            return next.newCall(method, options);
        } finally {
            Context.ROOT.detach(before);
        }
    }
}
