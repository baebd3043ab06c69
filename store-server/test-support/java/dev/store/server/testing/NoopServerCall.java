package dev.store.server.testing;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;

/** A fake server call that has no client and ignores everything sent to it. */
public final class NoopServerCall<Q, A> extends ServerCall<Q, A> {
    private final MethodDescriptor<Q, A> method;

    public NoopServerCall(MethodDescriptor<Q, A> method) {
        this.method = method;
    }

    @Override
    public void request(int numMessages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
