package dev.store.raft.consensus.ratis.transport;

import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;

/**
 * Delivers the reply to a part (chunk) of a snapshot only after the leader has recorded that part as awaiting a reply.
 *
 * <p>Ratis 3.3.1 sends a part first and records it afterwards ({@code GrpcLogAppender.installSnapshot}). A reply that
 * arrives in between fails the call, and the transfer starts again from the first byte. On a busy machine, a snapshot
 * of thousands of parts may never complete.
 *
 * <p>The sending thread records a part before it sends the next one or closes the stream. The call therefore uses
 * gRPC's flow control to stay one reply behind the requests until the stream is closed.
 */
final class SnapshotReplyOrder implements ClientInterceptor {
    private static final String INSTALL =
            RaftServerProtocolServiceGrpc.getInstallSnapshotMethod().getFullMethodName();

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        return method.getFullMethodName().equals(INSTALL) ? new OneReplyBehind<>(call) : call;
    }

    private static final class OneReplyBehind<Q, A> extends SimpleForwardingClientCall<Q, A> {
        /** Replies that the listener has asked for, and that have not been requested from the transport yet. */
        private long wanted;

        /** Parts that are recorded, and whose replies have not been requested yet. The newest part does not count. */
        private long recorded = -1;

        OneReplyBehind(ClientCall<Q, A> call) {
            super(call);
        }

        @Override
        public void request(int replies) {
            release(replies, 0);
        }

        @Override
        public void sendMessage(Q part) {
            super.sendMessage(part);
            release(0, 1);
        }

        @Override
        public void halfClose() {
            super.halfClose();
            release(0, Integer.MAX_VALUE);
        }

        private void release(int moreWanted, int moreRecorded) {
            int replies;
            synchronized (this) {
                wanted += moreWanted;
                recorded += moreRecorded;
                replies = Math.clamp(Math.min(wanted, recorded), 0, Integer.MAX_VALUE);
                wanted -= replies;
                recorded -= replies;
            }
            if (replies > 0) {
                super.request(replies);
            }
        }
    }
}
