package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.NamedThreads;
import dev.store.raft.consensus.founding.FoundingStamps;
import dev.store.raft.consensus.founding.RaftAdmission;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.io.grpc.InternalConfigurator;
import org.apache.ratis.thirdparty.io.grpc.InternalConfiguratorRegistry;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * Configures the gRPC server of the Raft port, and chooses the threads for Raft RPCs. Incoming entries and heartbeats
 * run on the {@link PeerExecutor}. Their replies are cheap to handle, and run on the thread that reads them. Everything
 * else (votes, which are synced to disk, and snapshots) runs on gRPC's own pool. Requests that are addressed to another
 * member are refused first.
 */
public final class PeerCalls implements GrpcServices.Customizer {
    private static final AtomicBoolean CHANNELS_SET = new AtomicBoolean();
    private static final String APPEND =
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();

    private final RaftAdmission self;
    private final PeerExecutor appends;
    private final @Nullable PeerEncryption encryption;
    private volatile @Nullable RaftServerAsynchronousProtocol server;

    /**
     * @param encryption null without TLS
     */
    public PeerCalls(RaftAdmission self, PeerExecutor appends, @Nullable PeerEncryption encryption) {
        this.self = self;
        this.appends = appends;
        this.encryption = encryption;
    }

    /** The TLS context for outgoing connections; null without TLS. */
    public @Nullable SslContext clientSslContext() {
        return encryption == null ? null : encryption.clientSslContext();
    }

    /** Names the server that handles the requests on replication links. Must be called before the port opens. */
    public void serveLinks(RaftServerAsynchronousProtocol guardedServer) {
        server = guardedServer;
    }

    private LinkReceiver newLinkReceiver() {
        return new LinkReceiver(
                Objects.requireNonNull(server, "server")::appendEntriesAsync,
                request -> appends.isInline() && self.refusal(request) == null);
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        builder.withChildOption(ChannelOption.ALLOCATOR, PeerBuffers.ofProcess());
        builder.protocolNegotiator(new LinkNegotiator(encryption, this::newLinkReceiver))
                .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
        // The last interceptor sees a call first.
        return builder.intercept(self).intercept(new MemberRpcFilter()).callExecutor(new ServerCallExecutorSupplier() {
            @Override
            public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata metadata) {
                return call.getMethodDescriptor().getFullMethodName().equals(APPEND) ? appends : null;
            }
        });
    }

    /**
     * Makes all gRPC channels that Ratis creates from now on run their callbacks on an {@link ResponseExecutor}, and use
     * {@link SnapshotReplyOrder}. Ratis 3.3.1 has no setting for either. The registry belongs to Ratis' relocated gRPC,
     * which nothing else in the process uses.
     */
    public static void handleResponsesInline() {
        if (CHANNELS_SET.compareAndSet(false, true)) {
            Executor responses = new ResponseExecutor(Executors.newCachedThreadPool(new NamedThreads("peer-answers")));
            InternalConfiguratorRegistry.setConfigurators(List.of(new InternalConfigurator() {
                @Override
                public void configureChannelBuilder(ManagedChannelBuilder<?> builder) {
                    builder.executor(responses).intercept(new SnapshotReplyOrder());
                    FoundingStamps.configure(builder);
                }
            }));
        }
    }
}
