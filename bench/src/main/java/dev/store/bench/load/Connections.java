package dev.store.bench.load;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pool of gRPC connections, spread evenly over the endpoints. They share a few event loops, on which responses are
 * handled directly.
 */
public final class Connections implements AutoCloseable {
    private static final int MAX_MESSAGE_BYTES = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final EventLoopGroup eventLoops;
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Opens {@code count} plaintext connections, assigned to the endpoints round-robin. */
    public Connections(List<String> endpoints, int count, int threads) {
        this(endpoints, count, threads, ClientCredentials.NONE);
    }

    /** Opens {@code count} connections with the given TLS settings and credentials. */
    public Connections(List<String> endpoints, int count, int threads, ClientCredentials credentials) {
        eventLoops = new MultiThreadIoEventLoopGroup(threads, NioIoHandler.newFactory());
        for (int i = 0; i < count; i++) {
            NettyChannelBuilder channel = NettyChannelBuilder.forTarget(endpoints.get(i % endpoints.size()))
                    .eventLoopGroup(eventLoops)
                    .channelType(NioSocketChannel.class)
                    .directExecutor()
                    .maxInboundMessageSize(MAX_MESSAGE_BYTES);
            credentials.apply(channel);
            channels.add(channel.build());
        }
    }

    /** Returns the connection of a logical client. */
    public ManagedChannel of(int client) {
        return channels.get(client % channels.size());
    }

    /** Makes a unary call for a client. */
    public <Q, A> void call(int client, MethodDescriptor<Q, A> method, Q request, Operation.Callback done) {
        ClientCalls.asyncUnaryCall(of(client).newCall(method, CallOptions.DEFAULT), request, new Reply<>(done));
    }

    /** Makes a unary call and passes the response to {@code next}. It completes the operation only on an error. */
    public <Q, A> void call(
            int client, MethodDescriptor<Q, A> method, Q request, Consumer<A> next, Operation.Callback done) {
        ClientCalls.asyncUnaryCall(of(client).newCall(method, CallOptions.DEFAULT), request, new StreamObserver<>() {
            private @Nullable A response;

            @Override
            public void onNext(A value) {
                response = value;
            }

            @Override
            public void onError(Throwable failure) {
                done.failed(Failures.code(failure));
            }

            @Override
            public void onCompleted() {
                if (response != null) {
                    next.accept(response);
                }
            }
        });
    }

    /** Makes a unary call with the default timeout, and returns its response. */
    public <Q, A> CompletableFuture<A> request(int client, MethodDescriptor<Q, A> method, Q request) {
        return request(client, method, request, TIMEOUT);
    }

    /** Makes a unary call with the given timeout, and returns its response. */
    public <Q, A> CompletableFuture<A> request(int client, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        CompletableFuture<A> response = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(
                of(client)
                        .newCall(
                                method, CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)),
                request,
                new StreamObserver<>() {
                    @Override
                    public void onNext(A value) {
                        response.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        response.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        return response;
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
    }

    private static final class Reply<A> implements StreamObserver<A> {
        private final Operation.Callback done;

        Reply(Operation.Callback done) {
            this.done = done;
        }

        @Override
        public void onNext(A value) {
            // The operation is counted in onCompleted.
        }

        @Override
        public void onError(Throwable failure) {
            done.failed(Failures.code(failure));
        }

        @Override
        public void onCompleted() {
            done.succeeded();
        }
    }
}
