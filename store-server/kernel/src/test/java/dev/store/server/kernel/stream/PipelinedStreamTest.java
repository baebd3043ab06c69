package dev.store.server.kernel.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.LeaseKeepAliveResponse;
import dev.store.api.v1.LeaseKeepAliveResult;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a pipelined stream over a real connection. The test completes each request manually. */
@Timeout(30)
class PipelinedStreamTest {
    private static final int AT_ONCE = 4;

    private final ManualService work = new ManualService();
    private final Responses responses = new Responses();

    private @Nullable Server server;
    private @Nullable ManagedChannel channel;
    private @Nullable StreamObserver<LeaseKeepAliveRequest> requests;

    @BeforeEach
    void open() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(work)
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(),
                        Objects.requireNonNull(server).getPort()))
                .usePlaintext()
                .build();
        requests = LeaseGrpc.newStub(Objects.requireNonNull(channel)).keepAlive(responses);
    }

    @AfterEach
    void close() throws InterruptedException {
        Objects.requireNonNull(channel).shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        Objects.requireNonNull(server).shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    private void send(long id) {
        requests().onNext(LeaseKeepAliveRequest.newBuilder().addLeaseIds(id).build());
    }

    private StreamObserver<LeaseKeepAliveRequest> requests() {
        return Objects.requireNonNull(requests);
    }

    @Test
    void responsesAreSentInRequestOrder() throws Exception {
        send(1);
        send(2);
        send(3);
        List<Task> tasks = work.take(3);

        tasks.get(2).finish();
        tasks.get(1).finish();
        tasks.get(0).finish();

        assertThat(responses.take(3)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void requestsInFlightAreBounded() throws Exception {
        LongStream.rangeClosed(1, AT_ONCE + 1).forEach(this::send);
        List<Task> tasks = work.take(AT_ONCE);

        // The second response waits for the first, so it frees no slot.
        tasks.get(1).finish();
        assertThat(work.begun).isEmpty();
        tasks.get(0).finish();

        assertThat(responses.take(2)).containsExactly(1L, 2L);
        assertThat(work.take(1).get(0).id()).isEqualTo(AT_ONCE + 1L);
    }

    @Test
    void aFailureClosesTheStreamAfterEarlierResponses() throws Exception {
        send(1);
        send(2);
        send(3);
        List<Task> tasks = work.take(3);

        tasks.get(1)
                .response()
                .completeExceptionally(new StoreException(ErrorCode.NO_LEADER, "no leader: asked again too late"));
        tasks.get(2).finish();
        tasks.get(0).finish();

        assertThat(responses.take(1)).containsExactly(1L);
        assertThat(responses.end.get(20, TimeUnit.SECONDS).getDescription())
                .isEqualTo("no leader: asked again too late");
        assertThat(responses.received).isEmpty();
    }

    @Test
    void aBadRequestClosesTheStreamAfterEarlierResponses() throws Exception {
        send(1);
        send(0);
        Task first = work.take(1).get(0);

        first.finish();

        assertThat(responses.take(1)).containsExactly(1L);
        assertThat(responses.end.get(20, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void aHalfClosedClientStillGetsItsResponses() throws Exception {
        send(1);
        send(2);
        requests().onCompleted();
        List<Task> tasks = work.take(2);

        tasks.get(1).finish();
        tasks.get(0).finish();

        assertThat(responses.take(2)).containsExactly(1L, 2L);
        assertThat(responses.end.get(20, TimeUnit.SECONDS).isOk()).isTrue();
    }

    /** One request in flight. */
    private record Task(long id, CompletableFuture<LeaseKeepAliveResponse> response) {
        void finish() {
            response.complete(LeaseKeepAliveResponse.newBuilder()
                    .addResults(LeaseKeepAliveResult.newBuilder().setLeaseId(id))
                    .build());
        }
    }

    private static final class ManualService extends LeaseGrpc.LeaseImplBase {
        private final BlockingQueue<Task> begun = new LinkedBlockingQueue<>();

        List<Task> take(int count) {
            return IntStream.range(0, count).mapToObj(i -> next(begun)).toList();
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> keepAlive(StreamObserver<LeaseKeepAliveResponse> call) {
            return PipelinedStream.start(call, AT_ONCE, request -> {
                if (request.getLeaseIds(0) == 0) {
                    throw new StoreException(ErrorCode.INVALID_ARGUMENT, "lease_ids[0]: 0 (expected: a lease)");
                }
                Task task = new Task(request.getLeaseIds(0), new CompletableFuture<>());
                begun.add(task);
                return task.response();
            });
        }
    }

    private static final class Responses implements StreamObserver<LeaseKeepAliveResponse> {
        private final BlockingQueue<Long> received = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> end = new CompletableFuture<>();

        List<Long> take(int count) {
            return IntStream.range(0, count).mapToObj(i -> next(received)).toList();
        }

        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            received.add(response.getResults(0).getLeaseId());
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            end.complete(Status.OK);
        }
    }

    private static <T> T next(BlockingQueue<T> queue) {
        try {
            return Objects.requireNonNull(queue.poll(20, TimeUnit.SECONDS), "no response arrived");
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
