package dev.store.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import dev.store.api.v1.ClusterGrpc;
import dev.store.api.v1.GetRequest;
import dev.store.api.v1.GetResponse;
import dev.store.api.v1.HashRequest;
import dev.store.api.v1.HashResponse;
import dev.store.api.v1.KVGrpc;
import dev.store.api.v1.LeaseGrpc;
import dev.store.api.v1.MaintenanceGrpc;
import dev.store.api.v1.Put;
import dev.store.api.v1.PutRequest;
import dev.store.api.v1.ReadConsistency;
import dev.store.api.v1.ReadOptions;
import dev.store.api.v1.StatusRequest;
import dev.store.api.v1.StatusResponse;
import dev.store.api.v1.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A gRPC client of exactly one node. It has no retries and no failover, so every response comes from that node. */
public final class NodeClient implements AutoCloseable {
    private static final int MESSAGE_BYTES = 64 * 1024 * 1024;

    /**
     * Event loops for all clients, which live as long as the test harness. gRPC's shared threads exit one second after
     * the last client is closed, which happens when all nodes are killed. Streams with slow consumers then never close,
     * and calls to dead nodes throw exceptions instead of returning a status (seen with grpc-java 1.85.1).
     */
    private static final EventLoopGroup LOOPS = new MultiThreadIoEventLoopGroup(
            2, new DefaultThreadFactory("node-client", true), NioIoHandler.newFactory());

    private static final ExecutorService CALLBACKS =
            Executors.newCachedThreadPool(new DefaultThreadFactory("node-answers", true));

    /** The gRPC health check. The two wrappers have the same wire format as its messages. */
    private static final MethodDescriptor<StringValue, Int32Value> HEALTH = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                    ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();

    private static final int SERVING = 1;

    private final ManagedChannel channel;

    /** Connects to the node at this endpoint without TLS. */
    public NodeClient(String endpoint) {
        this(endpoint, null, () -> "");
    }

    /**
     * Connects to the node at this endpoint.
     *
     * @param tls how to verify the node's certificate, or null for plaintext
     * @param token the token of the next call, or an empty string for none
     */
    NodeClient(String endpoint, @Nullable TlsConfig tls, Supplier<String> token) {
        this(endpoint, tls, token, NioSocketChannel::new);
    }

    private NodeClient(
            String endpoint,
            @Nullable TlsConfig tls,
            Supplier<String> token,
            ChannelFactory<NioSocketChannel> sockets) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(endpoint)
                .eventLoopGroup(LOOPS)
                .channelFactory(sockets)
                .executor(CALLBACKS)
                .maxInboundMessageSize(MESSAGE_BYTES)
                .intercept(bearer(token))
                .disableRetry();
        channel = (tls == null
                        ? builder.usePlaintext()
                        : builder.sslContext(trusting(tls.caBundle())).overrideAuthority(TlsConfig.SERVER_NAME))
                .build();
    }

    /**
     * A client whose connections are refused, as by a stopped node, so that its writes definitely fail. Those of a closed
     * client have an unknown outcome, and thousands of them make the linearizability checker time out.
     */
    static NodeClient refused(String endpoint) {
        return new NodeClient(endpoint, null, () -> "", () -> new NioSocketChannel() {
            @Override
            protected boolean doConnect(SocketAddress remote, SocketAddress local) throws Exception {
                doClose();
                throw new ConnectException("the node is hidden");
            }
        });
    }

    private static ClientInterceptor bearer(Supplier<String> token) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                String value = token.get();
                if (value.isEmpty()) {
                    return next.newCall(method, options);
                }
                Metadata headers = new Metadata();
                headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + value);
                return MetadataUtils.newAttachHeadersInterceptor(headers).interceptCall(method, options, next);
            }
        };
    }

    private static SslContext trusting(Path caBundle) {
        try {
            return GrpcSslContexts.forClient().trustManager(caBundle.toFile()).build();
        } catch (IOException e) {
            throw new HarnessException("cannot load the CA bundle " + caBundle, e);
        }
    }

    public Channel channel() {
        return channel;
    }

    /** Key-value calls with a deadline. */
    public KVGrpc.KVBlockingStub kv(Duration deadline) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Lease calls with a deadline. */
    public LeaseGrpc.LeaseBlockingStub lease(Duration deadline) {
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Streams of leases, without a deadline. */
    public LeaseGrpc.LeaseStub leaseStreams() {
        return LeaseGrpc.newStub(channel);
    }

    /** Watch streams, without a deadline. */
    public WatchGrpc.WatchStub watch() {
        return WatchGrpc.newStub(channel);
    }

    /** Cluster calls with a deadline. */
    public ClusterGrpc.ClusterBlockingStub cluster(Duration deadline) {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Maintenance calls with a deadline. */
    public MaintenanceGrpc.MaintenanceBlockingStub maintenance(Duration deadline) {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Writes a key, and returns the revision. */
    public long put(String key, ByteString value, Duration deadline) {
        Put.Builder put = Put.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value);
        return kv(deadline)
                .put(PutRequest.newBuilder().setPut(put).build())
                .getHeader()
                .getRevision();
    }

    /** Repeats a write until it is acknowledged, for example across an election. Returns the revision. */
    public long putUntilAcknowledged(String key, String value) {
        return Await.value(
                Await.TIMEOUT,
                "an acknowledged put of " + key,
                () -> Optional.of(put(key, ByteString.copyFromUtf8(value), Duration.ofSeconds(10))));
    }

    /** Reads a key. */
    public GetResponse get(String key, ReadConsistency consistency) {
        return kv(Duration.ofMinutes(1))
                .get(GetRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setRead(ReadOptions.newBuilder().setConsistency(consistency))
                        .build());
    }

    /** Whether the node tells load balancers that it is ready. */
    public boolean isReady() {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(5, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(channel, HEALTH, options, StringValue.of("ready"))
                        .getValue()
                == SERVING;
    }

    /** The status that the node reports. */
    public StatusResponse status() {
        return maintenance(Duration.ofSeconds(5)).status(StatusRequest.getDefaultInstance());
    }

    /** The status, with a timeout for callers that do not retry. */
    public StatusResponse awaitStatus() {
        return maintenance(Duration.ofMinutes(1)).status(StatusRequest.getDefaultInstance());
    }

    /** The node's hash of all entries at a revision. */
    public HashResponse hash(long revision) {
        return maintenance(Duration.ofMinutes(1))
                .hash(HashRequest.newBuilder().setRevision(revision).build());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
