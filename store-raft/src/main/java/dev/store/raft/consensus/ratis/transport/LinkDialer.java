package dev.store.raft.consensus.ratis.transport;

import dev.store.raft.NamedThreads;
import dev.store.raft.consensus.founding.FoundingStamps;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.common.net.HostAndPort;
import org.apache.ratis.thirdparty.io.netty.bootstrap.Bootstrap;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelFuture;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.channel.group.ChannelGroup;
import org.apache.ratis.thirdparty.io.netty.channel.group.DefaultChannelGroup;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.NettyUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens replication links, which are connections to followers that carry AppendEntries messages without gRPC. All links
 * of a member share one event loop, which also runs {@link #execute}'s tasks.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Error Prone does not recognize the futures of the relocated Netty.
public final class LinkDialer implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkDialer.class);
    private static final int OPEN_TIMEOUT_SECONDS = 10;

    private final EventLoopGroup loop;
    private final ChannelGroup channels;
    private final ThreadFactory resolvers;
    private final @Nullable SslContext tls;
    private final Function<RaftPeer, String> addresses;
    private final FoundingStamps stamps;

    /**
     * Creates a dialer. Its thread starts with the first link.
     *
     * @param tls null to connect without TLS
     * @param addresses returns the host and port of a member's Raft port
     */
    public LinkDialer(
            String member, @Nullable SslContext tls, FoundingStamps stamps, Function<RaftPeer, String> addresses) {
        this.loop = NettyUtils.newEventLoopGroup(member + "-link", 1, true);
        this.channels = new DefaultChannelGroup(loop.next());
        this.resolvers = new NamedThreads("link-dialer-" + member);
        this.tls = tls;
        this.stamps = stamps;
        this.addresses = addresses;
    }

    /** Starts to open a link, and returns at once. */
    public void open(RaftPeer follower, Link.Listener listener) {
        // Name resolution blocks.
        resolvers.newThread(() -> connect(follower, listener)).start();
    }

    private void connect(RaftPeer follower, Link.Listener listener) {
        try {
            HostAndPort address = HostAndPort.fromString(addresses.apply(follower));
            ChannelFuture connected = new Bootstrap()
                    .group(loop)
                    .channel(NettyUtils.getSocketChannelClass(loop))
                    .option(ChannelOption.ALLOCATOR, PeerBuffers.ofProcess())
                    .handler(new Connection(address, listener))
                    .connect(new InetSocketAddress(address.getHost(), address.getPort()));
            connected.addListener(done -> {
                if (!done.isSuccess()) {
                    connected.channel().close();
                    listener.closed();
                }
            });
        } catch (RuntimeException e) {
            LOG.debug("cannot open a replication link to {}", follower.getId(), e);
            listener.closed();
        }
    }

    /** Runs a task on the event loop; drops it if this dialer is closed. */
    @Override
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException closed) {
            LOG.debug("the replication links are closed");
        }
    }

    /** Closes all links, so that the certificates of the followers are checked again. */
    public void disconnectAll() {
        channels.close();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
        private final HostAndPort address;
        private final Link.Listener listener;
        private boolean greeted;

        Connection(HostAndPort address, Link.Listener listener) {
            this.address = address;
            this.listener = listener;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            channels.add(context.channel());
            context.writeAndFlush(LinkProtocol.preface(tls != null));
            context.pipeline().addFirst(LinkProtocol.frameDecoder());
            if (tls != null) {
                context.pipeline().addFirst(tls.newHandler(context.alloc(), address.getHost(), address.getPort()));
            }
            context.executor().schedule(() -> closeUnlessGreeted(context), OPEN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }

        private void closeUnlessGreeted(ChannelHandlerContext context) {
            if (!greeted) {
                context.close();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf message) throws IOException {
            if (greeted) {
                listener.acknowledged(AppendEntriesReplyProto.parseFrom(LinkProtocol.bytes(message)));
            } else if (message.isReadable()) {
                // A member of an older version responds with HTTP/2.
                context.close();
            } else if (context.channel().isActive()) {
                greeted = true;
                listener.opened(new OpenLink(context.channel(), stamps));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            listener.closed();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("closing the replication link to {}", address, cause);
            context.close();
        }
    }

    private record OpenLink(Channel channel, FoundingStamps stamps) implements Link {
        @Override
        public void send(AppendEntriesRequestProto request) {
            channel.writeAndFlush(LinkProtocol.frame(channel.alloc(), stamps.stamp(request)), channel.voidPromise());
        }

        @Override
        public boolean isWritable() {
            return channel.isWritable();
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
