package dev.store.server.kernel.node;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.server.kernel.peer.GrpcMembers;
import dev.store.server.kernel.peer.PeerCallbackService;
import dev.store.server.kernel.settings.Endpoint;
import dev.store.server.kernel.tls.NodeTls;
import dev.store.server.kernel.transport.ConnectionRegistry;
import dev.store.server.peer.v1.VoucherGrpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Listens on the client port while a damaged member waits for a healthy majority. Members that enforce access control without requiring TLS
 * respond to it only after they have called it back. All other calls fail as they do on any member that is not ready.
 */
final class CallbackPort {
    private CallbackPort() {}

    static Closeable open(Endpoint listen, GrpcMembers members) throws IOException {
        NodeTls tls = members.tls();
        if (tls != null && !tls.acceptsPlaintext()) {
            return () -> {};
        }
        // During a TLS rollout, some members call with TLS and others without it.
        ConnectionRegistry connections = new ConnectionRegistry();
        if (tls != null) {
            connections.enableTls(tls);
        }
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(listen.host(), listen.port()))
                .bossEventLoopGroup(members.eventLoops())
                .workerEventLoopGroup(members.eventLoops())
                .channelFactory(connections::listener)
                .directExecutor()
                .addService(new PeerCallbackService(members.guard()))
                .fallbackHandlerRegistry(new NotReady())
                .build()
                .start();
        return () -> {
            try {
                server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }

    /** Clients try another member after this error, but not after {@code UNIMPLEMENTED}. */
    private static final class NotReady extends HandlerRegistry {
        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            return ServerMethodDefinition.create(
                    VoucherGrpc.getVouchMethod().toBuilder()
                            .setFullMethodName(name)
                            .build(),
                    (call, headers) -> {
                        var refusal = GrpcErrors.toGrpc(new StoreException(
                                ErrorCode.NOT_READY,
                                "this member has damaged files, and waits for a healthy majority; see its log"));
                        call.close(
                                refusal.getStatus(),
                                Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
                        return new ServerCall.Listener<>() {};
                    });
        }
    }
}
