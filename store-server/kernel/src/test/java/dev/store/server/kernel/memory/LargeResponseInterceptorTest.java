package dev.store.server.kernel.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.KeyValue;
import dev.store.server.kernel.grpc.PassThroughMarshaller;
import dev.store.server.kernel.transport.ConnectionRegistry;
import dev.store.server.testing.TestCluster;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests responses of 2 MB over real connections, some of whose clients do not read. */
@Timeout(60)
class LargeResponseInterceptorTest {
    private static final int RESPONSE_BYTES = 2_000_000;

    private final AtomicLong nanos = new AtomicLong();
    private final ResponseMemory memory = new ResponseMemory(1_000_000, nanos::get);
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();

    /** A call that reads its response only on demand. */
    private final class Call extends ClientCall.Listener<GetResponse> {
        final CompletableFuture<Status> end = new CompletableFuture<>();
        final ClientCall<GetRequest, GetResponse> call;

        Call() {
            ManagedChannel channel = NettyChannelBuilder.forAddress(new InetSocketAddress(
                            InetAddress.getLoopbackAddress(), servers.get(0).getPort()))
                    .usePlaintext()
                    .flowControlWindow(65_535)
                    .build();
            channels.add(channel);
            call = channel.newCall(KVGrpc.getGetMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.sendMessage(GetRequest.getDefaultInstance());
            call.halfClose();
        }

        Call read() {
            call.request(2);
            return this;
        }

        Status.Code ended() {
            return end.orTimeout(20, TimeUnit.SECONDS).join().getCode();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status);
        }
    }

    private LargeResponseInterceptor serve(Duration timeout) throws IOException {
        KVGrpc.KVImplBase service = new KVGrpc.KVImplBase() {
            @Override
            public void get(GetRequest request, StreamObserver<GetResponse> call) {
                call.onNext(GetResponse.newBuilder()
                        .setEntry(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[RESPONSE_BYTES])))
                        .build());
                call.onCompleted();
            }
        };
        ConnectionRegistry open = new ConnectionRegistry();
        LargeResponseInterceptor responses = new LargeResponseInterceptor(memory, open::disconnect, timeout);
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelFactory(open::listener)
                .directExecutor()
                .addService(ServerInterceptors.intercept(
                        ServerInterceptors.useMarshalledMessages(service.bindService(), new PassThroughMarshaller()),
                        responses))
                .build()
                .start();
        servers.add(server);
        return responses;
    }

    @AfterEach
    void stop() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        for (Server server : servers) {
            server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        }
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private Call unread() {
        Call call = new Call();
        TestCluster.await("an unread response", () -> memory.heldBytes() >= RESPONSE_BYTES);
        return call;
    }

    @Test
    void aResponseWaitsUntilAnEarlierOneIsRead() throws IOException {
        serve(Duration.ofMinutes(1));
        Call first = unread();
        Call second = new Call().read();
        TestCluster.await("the second waits", memory::isCrowded);
        assertThat(second.end).isNotDone();

        first.read();

        assertThat(first.ended()).isEqualTo(Status.Code.OK);
        assertThat(second.ended()).isEqualTo(Status.Code.OK);
        TestCluster.await("nothing is held", () -> memory.heldBytes() == 0 && !memory.isCrowded());
    }

    @Test
    void aWaitingResponseTimesOutAndCancelledCallsReleaseMemory() throws IOException {
        serve(Duration.ofMillis(50));
        Call first = unread();

        assertThat(new Call().read().ended()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

        first.call.cancel("for the test", null);
        TestCluster.await("the memory is released", () -> memory.heldBytes() == 0);
        assertThat(new Call().read().ended()).isEqualTo(Status.Code.OK);
    }

    @Test
    void aWriteWhoseResponseIsDroppedIsNotReportedAsRefused() throws IOException {
        serve(Duration.ofMillis(50)).addWrite(KVGrpc.getGetMethod());
        unread();

        assertThat(new Call().read().ended()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void aClientThatDoesNotReadIsDisconnectedOnceOthersWait() throws IOException {
        serve(Duration.ofMinutes(1));
        Call first = unread();
        nanos.addAndGet(ResponseMemory.READ_TIMEOUT.toNanos() + 1);

        Call second = new Call().read();

        assertThat(second.ended()).isEqualTo(Status.Code.OK);
        assertThat(first.read().ended()).isEqualTo(Status.Code.UNAVAILABLE);
    }
}
