package dev.store.raft.consensus.ratis.transport;

import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Holds back a granted vote until it is durable. Ratis 3.3.1 syncs the file that stores the vote, but not the rename of
 * that file. After a power loss the member could come back with the previous file, and vote twice in the same term.
 *
 * <p>A member's vote for itself matters once it is the leader. {@code SnapshotAppender} syncs that vote.
 */
public final class DurableVotes implements ServerInterceptor {
    private static final String VOTE =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

    private final Runnable force;

    /**
     * @param force syncs the stored vote, and throws if that fails
     */
    public DurableVotes(Runnable force) {
        this.force = force;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(VOTE)) {
            return next.startCall(call, headers);
        }
        ServerCall<Q, A> guarded = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(A response) {
                if (response instanceof RequestVoteReplyProto vote
                        && vote.getServerReply().getSuccess()) {
                    force.run();
                }
                super.sendMessage(response);
            }
        };
        return next.startCall(guarded, headers);
    }
}
