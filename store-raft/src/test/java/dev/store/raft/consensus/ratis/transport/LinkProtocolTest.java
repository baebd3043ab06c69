package dev.store.raft.consensus.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.buffer.UnpooledByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

/** Tests the follower's end of a replication link (AppendEntries without gRPC) by feeding it raw bytes. */
class LinkProtocolTest {
    private static final AppendEntriesRequestProto COMMIT = AppendEntriesRequestProto.newBuilder()
            .setServerRequest(RaftRpcRequestProto.newBuilder().setCallId(1))
            .setLeaderCommit(6)
            .build();
    private static final AppendEntriesRequestProto ENTRY = COMMIT.toBuilder()
            .addEntries(LogEntryProto.newBuilder().setIndex(7))
            .build();
    private static final AppendEntriesReplyProto SUCCESS =
            AppendEntriesReplyProto.newBuilder().setMatchIndex(7).build();

    private final List<AppendEntriesRequestProto> received = new ArrayList<>();
    private final CompletableFuture<AppendEntriesReplyProto> synced = new CompletableFuture<>();
    private boolean admitted = true;

    @Test
    void onlyEntriesAreAcknowledgedAndOnlyOnceTheyAreSynced() throws IOException {
        EmbeddedChannel channel = connect();
        for (byte single : session(false)) {
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {single}));
        }

        assertThat(received).containsExactly(ENTRY, COMMIT);
        assertThat(replies(channel)).containsExactly(AppendEntriesReplyProto.getDefaultInstance());
        synced.complete(SUCCESS);
        assertThat(replies(channel)).containsExactly(SUCCESS);
    }

    @Test
    void aRejectionClosesTheLinkWithoutAReply() throws IOException {
        synced.complete(SUCCESS.toBuilder().setResult(AppendResult.NOT_LEADER).build());

        EmbeddedChannel channel = send(session(false));

        assertThat(channel.isOpen()).isFalse();
        assertThat(replies(channel)).hasSize(1);
    }

    @Test
    void aRequestThatIsNotAdmittedNeverReachesTheServer() {
        admitted = false;

        assertThat(send(session(false)).isOpen()).isFalse();
        assertThat(received).isEmpty();
    }

    @Test
    void aMemberWithoutCertificatesRefusesTls() {
        assertThat(send(session(true)).isOpen()).isFalse();
        assertThat(received).isEmpty();
    }

    @Test
    void anOversizedFrameClosesTheLinkAtItsHeader() {
        ByteBuf bytes = LinkProtocol.preface(false).writeInt(LinkProtocol.MAX_FRAME_BYTES + 1);

        assertThat(send(ByteBufUtil.getBytes(bytes)).isOpen()).isFalse();
    }

    @Test
    void damagedInputNeverThrowsAndADamagedPrefaceReachesNoServer() {
        long seed = Long.getLong("store.seed", 29);
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            received.clear();
            byte[] bytes = session(false);
            int at = random.nextInt(bytes.length);
            bytes[at] ^= (byte) random.nextInt(1, 256);

            send(bytes).finishAndReleaseAll();

            assertThat(received)
                    .as("seed %d, byte %d", seed, at)
                    .hasSizeLessThanOrEqualTo(at <= LinkProtocol.PREFACE.length() ? 0 : 2);
        }
    }

    private static byte[] session(boolean tls) {
        ByteBuf bytes = LinkProtocol.preface(tls);
        for (AppendEntriesRequestProto request : List.of(ENTRY, COMMIT)) {
            ByteBuf frame = LinkProtocol.frame(UnpooledByteBufAllocator.DEFAULT, request);
            bytes.writeBytes(frame);
            frame.release();
        }
        return ByteBufUtil.getBytes(bytes);
    }

    private EmbeddedChannel send(byte[] bytes) {
        EmbeddedChannel channel = connect();
        channel.writeInbound(Unpooled.wrappedBuffer(bytes));
        return channel;
    }

    private EmbeddedChannel connect() {
        LinkNegotiator negotiator = new LinkNegotiator(null, () -> new LinkReceiver(this::append, request -> admitted));
        return new EmbeddedChannel(negotiator.new PrefaceDecoder(ChannelInboundHandlerAdapter::new));
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        received.add(request);
        return synced;
    }

    private static List<AppendEntriesReplyProto> replies(EmbeddedChannel channel) throws IOException {
        channel.runPendingTasks();
        List<AppendEntriesReplyProto> replies = new ArrayList<>();
        for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
            assertThat(frame.readInt()).isEqualTo(frame.readableBytes());
            replies.add(AppendEntriesReplyProto.parseFrom(ByteBufUtil.getBytes(frame)));
            frame.release();
        }
        return replies;
    }
}
