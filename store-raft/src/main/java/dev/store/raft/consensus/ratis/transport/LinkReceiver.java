package dev.store.raft.consensus.ratis.transport;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's end of a replication link, which is a connection that carries AppendEntries messages without gRPC. It
 * passes requests to the same {@code GuardedServer} as gRPC does. Any result other than a success closes the link. The
 * leader then repeats its request over gRPC, where Ratis handles every case.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Error Prone does not recognize the futures of the relocated Netty.
final class LinkReceiver extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(LinkReceiver.class);

    private final Server server;
    private final Predicate<AppendEntriesRequestProto> admits;

    /** Handles AppendEntries requests, and completes each once its entries are synced. */
    interface Server {
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;
    }

    /** @param admits whether a request is meant for this member, and may be handled on the event loop */
    LinkReceiver(Server server, Predicate<AppendEntriesRequestProto> admits) {
        this.server = server;
        this.admits = admits;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        send(context, AppendEntriesReplyProto.getDefaultInstance());
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) throws IOException {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(LinkProtocol.bytes(message));
        // The channel is not writable if the peer sends requests without reading the replies.
        if (!context.channel().isWritable() || !request.hasServerRequest() || !admits.test(request)) {
            context.close();
            return;
        }
        boolean wantsReply = request.getEntriesCount() > 0;
        server.append(request).whenComplete((reply, failure) -> {
            if (failure != null || reply.getResult() != AppendResult.SUCCESS) {
                context.close();
            } else if (wantsReply) {
                context.executor().execute(() -> send(context, reply));
            }
        });
    }

    private static void send(ChannelHandlerContext context, AppendEntriesReplyProto reply) {
        context.writeAndFlush(LinkProtocol.frame(context.alloc(), reply), context.voidPromise());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("closing the replication link from {}", context.channel().remoteAddress(), cause);
        context.close();
    }
}
