package dev.store.cli.demo;

import com.google.protobuf.MessageLite;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.cli.call.BlockingClient;
import io.grpc.MethodDescriptor;
import java.util.List;

/** Sends the requests that create and remove the sample data in one namespace. */
record SampleCalls(BlockingClient client, String namespace) {
    <Q extends MessageLite, R extends MessageLite> R call(MethodDescriptor<Q, R> method, Q request) {
        return client.unary(method, request);
    }

    /** Sends a request whose effect may already be in place, which the cluster reports with one of the codes. */
    <Q extends MessageLite, R extends MessageLite> void callIgnoring(
            MethodDescriptor<Q, R> method, Q request, ErrorCode... codes) {
        try {
            client.unary(method, request);
        } catch (StoreException e) {
            if (!List.of(codes).contains(e.code())) {
                throw e;
            }
        }
    }
}
