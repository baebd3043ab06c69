package dev.store.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.v1.WatchGrpc;
import dev.store.api.v1.WatchRequest;
import dev.store.api.v1.WatchResponse;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that calls and streams of a node client fail properly after all nodes have been killed. */
@Timeout(60)
class NodeClientTest {
    private Server node;
    private FaultProxy link;

    @BeforeEach
    void listen() throws IOException {
        node = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addService(new Chatty())
                .build()
                .start();
        link = FaultProxy.open("127.0.0.1", "127.0.0.1", node.getPort());
    }

    @AfterEach
    void close() {
        link.close();
        node.shutdownNow();
    }

    @Test
    void aWriteOfARefusedClientDefinitelyFails() {
        try (NodeClient client = NodeClient.refused("127.0.0.1:" + node.getPort())) {
            Throwable failure = catchThrowable(() -> client.put("key", ByteString.EMPTY, Await.TIMEOUT));

            assertThat(GrpcErrors.fromGrpc(failure).code()).isEqualTo(ErrorCode.UNREACHABLE);
        }
    }

    @Test
    void aSlowConsumerGetsAnErrorWhenAllNodesAreDown() {
        Slow slow = new Slow();
        NodeClient client = watching(slow);

        link.close();
        ManagedChannel channel = (ManagedChannel) client.channel();
        Await.until(
                Await.TIMEOUT, "the loss of the connection", () -> channel.getState(false) != ConnectivityState.READY);
        client.close();
        awaitExitOfSharedThreads();
        slow.goesOn.complete(null);

        assertThat(slow.reported.orTimeout(30, TimeUnit.SECONDS).join()).isNotNull();
    }

    @Test
    void callsFailWithAStatusWhenAllNodesAreDown() {
        Slow first = new Slow();
        NodeClient client = watching(first);
        first.goesOn.complete(null);
        client.close();
        first.reported.join();
        awaitExitOfSharedThreads();

        Slow later = new Slow();
        client.watch().watch(later);

        assertThat(later.reported.orTimeout(30, TimeUnit.SECONDS).join()).isNotNull();
    }

    /** gRPC shuts down its shared executor after the last user has closed. A client that depended on it then breaks. */
    private static void awaitExitOfSharedThreads() {
        Await.until(
                Duration.ofSeconds(30),
                "the exit of gRPC's shared threads",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("grpc-default-executor")));
    }

    /** Returns a client whose watcher has received its first response. */
    private NodeClient watching(Slow watcher) {
        NodeClient client = new NodeClient(link.endpoint());
        client.watch().watch(watcher);
        watcher.first.join();
        return client;
    }

    /** A watch consumer that blocks on its first response. */
    private static final class Slow implements StreamObserver<WatchResponse> {
        final CompletableFuture<Void> first = new CompletableFuture<>();
        final CompletableFuture<Void> goesOn = new CompletableFuture<>();
        final CompletableFuture<Throwable> reported = new CompletableFuture<>();

        @Override
        public void onNext(WatchResponse response) {
            first.complete(null);
            goesOn.join();
        }

        @Override
        public void onError(Throwable failure) {
            reported.complete(failure);
        }

        @Override
        public void onCompleted() {}
    }

    private static final class Chatty extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            for (int revision = 1; revision <= 5; revision++) {
                responses.onNext(
                        WatchResponse.newBuilder().setRevision(revision).build());
            }
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
