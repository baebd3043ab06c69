package dev.store.raft.consensus.founding;

import dev.store.raft.FoundingId;
import dev.store.raft.consensus.ratis.RatisInternals;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;

/**
 * Adds the sender's {@link FoundingId} to each outgoing Raft request, and holds back the vote requests of a node that
 * must not be elected. The id is an extra field of the request's header, which Ratis and older versions ignore. It is in
 * each message and not in the call's metadata, because a stream outlives the moment at which the id becomes final.
 */
public final class FoundingStamps implements ClientInterceptor {
    private static final int FIELD = 1_000;

    /** The member for which this thread is creating a channel. One JVM can run several members. */
    private static final ThreadLocal<@Nullable FoundingStamps> DIALING = new ThreadLocal<>();

    private final OwnFounding founding;
    private final Predicate<RequestVoteRequestProto> mayCampaign;
    private volatile Stamp latest = Stamp.of(FoundingId.UNKNOWN);

    /** An id with its encoding, which is kept because every log entry needs it. */
    record Stamp(FoundingId id, UnknownFieldSet fields) {
        static Stamp of(FoundingId id) {
            UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                    .addLengthDelimited(ByteString.copyFromUtf8(id.toString()))
                    .build();
            return new Stamp(
                    id, UnknownFieldSet.newBuilder().addField(FIELD, field).build());
        }
    }

    FoundingStamps(OwnFounding founding, Predicate<RequestVoteRequestProto> mayCampaign) {
        this.founding = founding;
        this.mayCampaign = mayCampaign;
    }

    /** Intercepts the channels of a server that has not started yet. Ratis 3.3.1 has no setting for that. */
    @SuppressWarnings("unchecked")
    public void install(RaftServerRpc rpc) {
        PeerProxyMap<?> proxies = ((RaftServerRpcWithProxy<?, ?>) rpc).getProxies();
        var create = (CheckedFunction<RaftPeer, Object, IOException>)
                RatisInternals.read(proxies, PeerProxyMap.class, "createProxy");
        CheckedFunction<RaftPeer, Object, IOException> intercepted = peer -> {
            DIALING.set(this);
            try {
                return create.apply(peer);
            } finally {
                DIALING.remove();
            }
        };
        RatisInternals.write(proxies, PeerProxyMap.class, "createProxy", intercepted);
    }

    /** Called for each channel that Ratis creates, on the creating thread. */
    public static void configure(ManagedChannelBuilder<?> channel) {
        FoundingStamps stamps = DIALING.get();
        if (stamps != null) {
            channel.intercept(stamps);
        }
    }

    /** The id of a request's sender. */
    FoundingId read(RaftRpcRequestProto header) {
        List<ByteString> values = header.getUnknownFields().getField(FIELD).getLengthDelimitedList();
        if (values.isEmpty()) {
            return FoundingId.UNKNOWN;
        }
        Stamp own = own();
        return values.equals(own.fields.getField(FIELD).getLengthDelimitedList())
                ? own.id
                : FoundingId.parse(values.get(0).toStringUtf8());
    }

    private Stamp own() {
        FoundingId id = founding.id();
        Stamp stamp = latest;
        if (!stamp.id.equals(id)) {
            stamp = Stamp.of(id);
            latest = stamp;
        }
        return stamp;
    }

    private RaftRpcRequestProto.Builder header(RaftRpcRequestProto header) {
        return header.toBuilder().setUnknownFields(own().fields);
    }

    /** Returns a request with this member's id. */
    @SuppressWarnings("unchecked")
    public <Q> Q stamp(Q message) {
        return (Q)
                switch (message) {
                    case AppendEntriesRequestProto append ->
                        append.toBuilder()
                                .setServerRequest(header(append.getServerRequest()))
                                .build();
                    case RequestVoteRequestProto vote ->
                        vote.toBuilder()
                                .setServerRequest(header(vote.getServerRequest()))
                                .build();
                    case InstallSnapshotRequestProto part ->
                        part.toBuilder()
                                .setServerRequest(header(part.getServerRequest()))
                                .build();
                    case StartLeaderElectionRequestProto election ->
                        election.toBuilder()
                                .setServerRequest(header(election.getServerRequest()))
                                .build();
                    default -> message;
                };
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void sendMessage(Q message) {
                if (message instanceof RequestVoteRequestProto vote && !mayCampaign.test(vote)) {
                    throw Status.FAILED_PRECONDITION
                            .withDescription("this node may not be elected yet")
                            .asRuntimeException();
                }
                super.sendMessage(stamp(message));
            }
        };
    }
}
