package dev.store.server.kernel.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.store.api.v1.DeleteRequest;
import dev.store.api.v1.DeleteResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.OperationId;
import dev.store.raft.Caller;
import dev.store.server.kernel.auth.AuthorizedHandler;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.CallerResolver;
import dev.store.server.kernel.auth.MethodPermission;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Tests that each method receives its caller, and that a service cannot be served without authorization. */
class ServiceMethodsTest {
    private static final OperationId OPERATION =
            OperationId.newBuilder().setClientId(7).setSequence(1).build();
    private static final DeleteRequest REQUEST = DeleteRequest.newBuilder()
            .setNamespace("orders")
            .setOperation(OPERATION)
            .build();

    private final BlockingQueue<Caller> seen = new LinkedBlockingQueue<>();

    @Test
    void theCallerIsBuiltFromTheConnectionAndTheRequest() throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addTransportFilter(new CallerResolver.TransportFilter(Authorizer.open()))
                .addService(service())
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        server.getListenSockets().get(0))
                .usePlaintext()
                .localSocketPicker(new FromOtherLoopback())
                .build();
        try {
            var _ = stub(channel, "10.1.2.3").delete(REQUEST);

            assertThat(seen.take().until(Caller.NEVER))
                    .isEqualTo(new Caller("", 0, "127.0.0.7", Caller.STORE, "orders", OPERATION, null));
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void onlyACallFromWithinTheProcessSpeaksForAnotherAddress() throws Exception {
        Server server = InProcessServerBuilder.forName("callers")
                .addTransportFilter(new CallerResolver.TransportFilter(Authorizer.open()))
                .addService(service())
                .build()
                .start();
        ManagedChannel channel = InProcessChannelBuilder.forName("callers").build();
        try {
            var _ = stub(channel, "10.1.2.3").delete(DeleteRequest.getDefaultInstance());

            assertThat(seen.take().until(Caller.NEVER))
                    .isEqualTo(new Caller("", 0, "10.1.2.3", Caller.STORE, "default", null, null));
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void aTransportWithoutTheAuthorizerDeniesAllCalls() throws Exception {
        Server server = InProcessServerBuilder.forName("no-authorizer")
                .addService(ServerInterceptors.intercept(service(), new FailureInterceptor(new CallMetrics())))
                .build()
                .start();
        ManagedChannel channel =
                InProcessChannelBuilder.forName("no-authorizer").build();
        try {
            assertThatThrownBy(() -> KVGrpc.newBlockingStub(channel).delete(REQUEST))
                    .hasMessageContaining("PERMISSION_DENIED")
                    .hasMessageContaining("no authorizer");
            assertThat(seen).isEmpty();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void aServiceWithoutRulesCannotBeAddedToTheClientPort() {
        ServerServiceDefinition unbound = new KVGrpc.KVImplBase() {}.bindService();

        assertThatThrownBy(() -> AuthorizedHandler.requireForAll(unbound))
                .hasMessageContaining("has no authorization rule");
    }

    @Test
    void aServiceWithoutOneOfItsMethodsIsRefused() {
        assertThatThrownBy(() -> new ServiceMethods(KVGrpc.getServiceDescriptor(), Caller.STORE).bound())
                .hasMessageContaining("methods of store.v1.KV: 0 (expected: 10)");
    }

    private ServerServiceDefinition service() {
        ServiceDescriptor deleting = ServiceDescriptor.newBuilder("store.v1.KV")
                .addMethod(KVGrpc.getDeleteMethod())
                .build();
        return new ServiceMethods(deleting, Caller.STORE)
                .unary(KVGrpc.getDeleteMethod(), MethodPermission.open(), (caller, request) -> {
                    seen.add(caller);
                    return CompletableFuture.completedFuture(DeleteResponse.getDefaultInstance());
                })
                .bound();
    }

    private static KVGrpc.KVBlockingStub stub(ManagedChannel channel, String saysItIsFor) {
        Metadata headers = new Metadata();
        headers.put(CallerResolver.CLIENT_ADDRESS, saysItIsFor);
        return KVGrpc.newBlockingStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static final class FromOtherLoopback extends NettyChannelBuilder.LocalSocketPicker {
        @Override
        public SocketAddress createSocketAddress(SocketAddress remote, io.grpc.Attributes attributes) {
            return new InetSocketAddress("127.0.0.7", 0);
        }
    }
}
