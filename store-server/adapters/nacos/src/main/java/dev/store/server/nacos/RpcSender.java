package dev.store.server.nacos;

import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.grpc.LocalChannel;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/** The client of a gRPC payload. */
record RpcSender(LocalChannel local, LocalChannel.Client client, Executor loop) implements Sender {
    @Override
    public Channel channel() {
        return ClientInterceptors.intercept(local.as(client), new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return next.newCall(method, options.withExecutor(loop));
            }
        });
    }

    @Override
    public CompletableFuture<Caller> authorize(BiConsumer<PermissionSet, Caller> check) {
        return local.authorize(client, Backend.VIA, check);
    }

    /** The same client, for a call that the adapter makes on its own. */
    RpcSender doing(String route, WorkClass work) {
        return new RpcSender(
                local,
                new LocalChannel.Client(client.peer(), client.credential(), client.via(), route, work, null, null),
                loop);
    }
}
