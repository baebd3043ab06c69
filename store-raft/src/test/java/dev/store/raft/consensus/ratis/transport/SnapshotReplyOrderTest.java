package dev.store.raft.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests {@link SnapshotReplyOrder}. */
class SnapshotReplyOrderTest {
    private int requestedReplies;

    @Test
    void theReplyToAPartIsRequestedOnlyAfterTheNextPartOrTheEndOfTheStream() {
        ClientCall<InstallSnapshotRequestProto, InstallSnapshotReplyProto> call =
                call(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod());
        InstallSnapshotRequestProto part = InstallSnapshotRequestProto.getDefaultInstance();

        call.request(1);
        call.sendMessage(part);
        assertThat(requestedReplies).isZero();

        call.sendMessage(part);
        call.sendMessage(part);
        assertThat(requestedReplies).as("the listener asked for one").isEqualTo(1);

        call.request(5);
        assertThat(requestedReplies).isEqualTo(2);

        call.halfClose();
        assertThat(requestedReplies).isEqualTo(6);
    }

    @Test
    void appendsAreNotDelayed() {
        ClientCall<?, AppendEntriesReplyProto> call = call(RaftServerProtocolServiceGrpc.getAppendEntriesMethod());

        call.request(1);

        assertThat(requestedReplies).isEqualTo(1);
    }

    private <Q, A> ClientCall<Q, A> call(MethodDescriptor<Q, A> method) {
        return new SnapshotReplyOrder().interceptCall(method, CallOptions.DEFAULT, new Channel() {
            @Override
            public <R, S> ClientCall<R, S> newCall(MethodDescriptor<R, S> called, CallOptions options) {
                return new CountingCall<>();
            }

            @Override
            public String authority() {
                return "follower";
            }
        });
    }

    private final class CountingCall<Q, A> extends ClientCall<Q, A> {
        @Override
        public void request(int replies) {
            requestedReplies += replies;
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {}
    }
}
