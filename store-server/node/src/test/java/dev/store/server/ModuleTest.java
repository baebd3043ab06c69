package dev.store.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.StringValue;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.MemoryShare;
import dev.store.api.v1.StatusRequest;
import dev.store.server.kernel.node.StoreServer;
import dev.store.server.ping.PingModule;
import dev.store.server.testing.TestCluster;
import dev.store.server.testing.TestProduct;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a minimal module gets from the node: the caller, health status, limits and metrics. */
@Timeout(60)
class ModuleTest {
    private StoreServer node;
    private ManagedChannel channel;
    private boolean closed;

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        Map<String, String> settings = Map.of(
                "node.data", directory.toString(),
                "node.shutdown-timeout", "1s",
                "client.listen", "127.0.0.1:0",
                "raft.listen", "127.0.0.1:0");
        node = StoreServer.start(
                TestProduct.PRODUCT, TestProduct.settings(settings), (reason, cause) -> {}, List.of(new PingModule()));
        channel = NettyChannelBuilder.forAddress("127.0.0.1", node.clientPort())
                .usePlaintext()
                .build();
        TestCluster.await("the node to be ready", () -> node.replica().info().ready());
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        if (!closed) {
            node.close();
        }
    }

    private String ping(String text) {
        return ClientCalls.blockingUnaryCall(channel, PingModule.PING, CallOptions.DEFAULT, StringValue.of(text))
                .getValue();
    }

    private long openCallBytes() {
        return MaintenanceGrpc.newBlockingStub(channel)
                .status(StatusRequest.getDefaultInstance())
                .getMemoryList()
                .stream()
                .filter(share -> share.getOf().equals("open calls and streams"))
                .mapToLong(MemoryShare::getHeldBytes)
                .findFirst()
                .orElse(0);
    }

    @Test
    void aModuleReceivesTheCallerAndReportsHealth() {
        assertThat(ping("")).isEqualTo("ping 127.0.0.1");
        assertThat(HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.newBuilder()
                                .setService("ping.Ping")
                                .build())
                        .getStatus())
                .isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void requestsPastTheLimitAreRefused() {
        assertThatThrownBy(() -> ping("x".repeat(2 << 20)))
                .satisfies(failure ->
                        assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.TOO_LARGE));
    }

    @Test
    void itsCallsAreCountedAndClosedAtShutdown() {
        var waiting = ClientCalls.futureUnaryCall(
                channel.newCall(PingModule.PING, CallOptions.DEFAULT), StringValue.of("wait"));
        TestCluster.await("the waiting call to be counted", () -> openCallBytes() > 0);

        node.close();
        closed = true;

        assertThatThrownBy(waiting::get).isInstanceOf(ExecutionException.class);
    }
}
