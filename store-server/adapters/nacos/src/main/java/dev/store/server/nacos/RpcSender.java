package dev.store.server.nacos;

import dev.store.raft.Caller;
import dev.store.raft.access.PermissionSet;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.grpc.LocalChannel;
import io.grpc.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** The client of a gRPC payload. */
record RpcSender(LocalChannel local, LocalChannel.Client client) implements Sender {
    @Override
    public Channel channel() {
        return local.as(client);
    }

    @Override
    public CompletableFuture<Caller> authorize(BiConsumer<PermissionSet, Caller> check) {
        return local.authorize(client, Backend.VIA, check);
    }

    /** The same client, for a call that the adapter makes on its own. */
    RpcSender doing(String route, WorkClass work) {
        return new RpcSender(
                local,
                new LocalChannel.Client(client.peer(), client.credential(), client.via(), route, work, null, null));
    }
}
