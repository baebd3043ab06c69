package dev.store.raft.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests {@link DurableVotes}. */
class DurableVotesTest {
    private final List<String> seen = new ArrayList<>();

    @Test
    void aVoteIsSentAfterItWasSynced() {
        respond(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), vote(true), () -> seen.add("forced"));

        assertThat(seen).containsExactly("forced", "sent");
    }

    @Test
    void aVoteThatCannotBeSyncedIsNotSent() {
        Runnable broken = () -> {
            throw new IllegalStateException("disk");
        };

        assertThatThrownBy(() -> respond(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), vote(true), broken))
                .hasMessage("disk");
        assertThat(seen).isEmpty();
    }

    @Test
    void aRefusalWaitsForNoDisk() {
        respond(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), vote(false), () -> seen.add("forced"));

        assertThat(seen).containsExactly("sent");
    }

    private <Q, A> void respond(MethodDescriptor<Q, A> method, A respond, Runnable force) {
        ServerCallHandler<Q, A> handler = (call, headers) -> {
            call.sendMessage(respond);
            return new Ignored<>();
        };
        ServerCall.Listener<Q> _ =
                new DurableVotes(force).interceptCall(new RecordingCall<Q, A>(method, seen), new Metadata(), handler);
    }

    private static RequestVoteReplyProto vote(boolean granted) {
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(granted))
                .build();
    }

    private static final class Ignored<Q> extends ServerCall.Listener<Q> {}

    private static final class RecordingCall<Q, A> extends ServerCall<Q, A> {
        private final MethodDescriptor<Q, A> method;
        private final List<String> seen;

        RecordingCall(MethodDescriptor<Q, A> method, List<String> seen) {
            this.method = method;
            this.seen = seen;
        }

        @Override
        public void sendMessage(A message) {
            seen.add("sent");
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }

        @Override
        public void request(int numMessages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }
    }
}
