package dev.store.raft.consensus.ratis.replication;

import dev.store.raft.consensus.ratis.transport.DurableVotes;
import dev.store.raft.consensus.ratis.transport.GuardedServer;
import dev.store.raft.consensus.ratis.transport.LinkDialer;
import dev.store.raft.consensus.ratis.transport.PeerCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * The factory from which Ratis gets its gRPC server and its log appenders. An appender is the leader's replication loop
 * for one follower. This factory registers each appender with {@link Appenders}, and adds {@link DurableVotes} and a
 * {@link GuardedServer} to the Raft port.
 */
final class AppenderGrpcFactory extends GrpcFactory {
    private static final String KEY = "store.appenders";
    private static final String SERVER = "store.server";
    private static final String CALLS = "store.calls";
    private static final String LINKS = "store.links";

    private final @Nullable Appenders appenders;
    private final @Nullable ServerReference server;
    private final GrpcServices.@Nullable Customizer customizer;
    private final @Nullable SslContext dialing;
    private final @Nullable LinkDialer links;

    /** A late-bound reference to the server, which does not exist yet when its port is configured. */
    private static final class ServerReference {
        private volatile @Nullable RaftServer server;

        void forceVotes() {
            RaftServer running = Objects.requireNonNull(server, "server");
            for (RaftGroupId group : running.getGroupIds()) {
                try {
                    ((PersistentState) running.getDivision(group).getStateMachine()).forceVote();
                } catch (IOException e) {
                    throw new UncheckedIOException("no division " + group, e);
                }
            }
        }
    }

    AppenderGrpcFactory(Parameters parameters, AppenderRpcType type) {
        super(parameters);
        this.appenders = parameters == null ? null : parameters.get(KEY, Appenders.class);
        this.server = parameters == null ? null : parameters.get(SERVER, ServerReference.class);
        this.customizer = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        PeerCalls calls = parameters == null ? null : parameters.get(CALLS, PeerCalls.class);
        this.dialing = calls == null ? null : calls.clientSslContext();
        this.links = parameters == null ? null : parameters.get(LINKS, LinkDialer.class);
    }

    static Parameters parameters(Appenders appenders, PeerCalls calls, LinkDialer links) {
        Parameters parameters = new Parameters();
        parameters.put(KEY, appenders, Appenders.class);
        ServerReference server = new ServerReference();
        parameters.put(SERVER, server, ServerReference.class);
        parameters.put(CALLS, calls, PeerCalls.class);
        parameters.put(LINKS, links, LinkDialer.class);
        DurableVotes votes = new DurableVotes(server::forceVotes);
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, (builder, types) -> calls.customize(builder, types).intercept(votes));
        return parameters;
    }

    /** Returns the server wrapped in its {@link GuardedServer}, after it was built with these parameters. */
    static RaftServer guardedServer(Parameters parameters) {
        return Objects.requireNonNull(parameters.get(SERVER, ServerReference.class).server, "server");
    }

    @Override
    public SupportedRpcType getRpcType() {
        return SupportedRpcType.GRPC;
    }

    @Override
    public GrpcServices newRaftServerRpc(RaftServer raftServer) {
        RaftServer guarded = GuardedServer.of(raftServer);
        if (server != null) {
            server.server = guarded;
        }
        // Ratis 3.3.1 has one TLS setting for both client and server, but our port may accept both TLS and plaintext.
        return dialing == null
                ? super.newRaftServerRpc(guarded)
                : GrpcServicesImpl.newBuilder()
                        .setServer(guarded)
                        .setCustomizer(customizer)
                        .setServerSslContextForClient(dialing)
                        .build();
    }

    @Override
    public LogAppender newLogAppender(RaftServer.Division division, LeaderState state, FollowerInfo follower) {
        if (appenders == null || links == null) {
            return super.newLogAppender(division, state, follower);
        }
        LogAppender appender = new LinkAppender(division, state, follower, links);
        appenders.started(appender);
        return appender;
    }
}
