package dev.store.bench.zookeeper;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.ClientCnxn;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetWatches;

/**
 * A ZooKeeper session that holds one ephemeral znode and one watch, and otherwise only pings. ZooKeeper's own client
 * needs two threads and three files for a session, which is too much for 10,000 of them.
 *
 * <p>The timing is that of ZooKeeper's client. It pings after a third of the timeout, and drops a connection that is
 * silent for two thirds. It then tries the next server within a second, and sends its watch again.
 *
 * <p>All work runs on one event loop. Other threads read only the volatile fields.
 */
final class IdleSession {
    static final String PARENT = "/sessions";
    static final String WATCHED = "/watched-by-all";

    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final int MAX_RECONNECT_PAUSE_MILLIS = 1_000;
    private static final byte[] RECORD = new byte[200];

    /** A session is {@code READY} while it is connected and has its znode and its watch. */
    enum State {
        CONNECTING,
        READY,
        EXPIRED
    }

    private final Bootstrap bootstrap;
    private final List<InetSocketAddress> servers;
    private final int number;
    private final int timeoutMillis;
    /** Runs once, when the session is first ready or expired. */
    private Runnable onOpen;

    private int attempts;
    private long id;
    private byte[] password = new byte[16];
    private long lastZxid;
    private int lastXid;
    private boolean hasNode;
    private boolean hasWatch;

    private volatile State state = State.CONNECTING;
    private volatile long readyNanos = Long.MIN_VALUE;
    private volatile long notifiedNanos = Long.MIN_VALUE;

    IdleSession(Bootstrap bootstrap, List<InetSocketAddress> servers, int number, Duration timeout, Runnable onOpen) {
        this.bootstrap = bootstrap;
        this.servers = servers;
        this.number = number;
        this.timeoutMillis = (int) timeout.toMillis();
        this.onOpen = onOpen;
    }

    State state() {
        return state;
    }

    /** The {@link System#nanoTime} at which the session last became ready. */
    long readyNanos() {
        return readyNanos;
    }

    /** The {@link System#nanoTime} of the last event. */
    long notifiedNanos() {
        return notifiedNanos;
    }

    /** Connects to the next server, and does so again whenever the connection closes. */
    void connect() {
        // Each client has its own order of the servers, so the sessions of a lost node spread over the others.
        int step = 1 + number / servers.size() % Math.max(1, servers.size() - 1);
        Channel channel = bootstrap
                .clone()
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis / servers.size())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel added) {
                        added.pipeline()
                                .addLast(new IdleStateHandler(
                                        2L * timeoutMillis / 3, timeoutMillis / 3, 0, TimeUnit.MILLISECONDS))
                                .addLast(new LengthFieldBasedFrameDecoder(MAX_FRAME_BYTES, 0, 4, 0, 4))
                                .addLast(new Connection());
                    }
                })
                .connect(servers.get((number + step * attempts++) % servers.size()))
                .channel();
        var _ = channel.closeFuture().addListener(closed -> reconnectLater());
    }

    private void reconnectLater() {
        if (state != State.EXPIRED && !bootstrap.config().group().isShuttingDown()) {
            state = State.CONNECTING;
            int pause = ThreadLocalRandom.current().nextInt(MAX_RECONNECT_PAUSE_MILLIS);
            var _ = bootstrap.config().group().schedule(this::connect, pause, TimeUnit.MILLISECONDS);
        }
    }

    private void become(State next) {
        if (next == State.READY && state != State.READY) {
            readyNanos = System.nanoTime();
        }
        state = next;
        onOpen.run();
        onOpen = () -> {};
    }

    /** One connection of the session. It has at most one request in flight, apart from pings. */
    private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
        private boolean established;

        @Override
        public void channelActive(ChannelHandlerContext context) throws IOException {
            send(context, new ConnectRequest(0, lastZxid, timeoutMillis, id, password, false));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
            BinaryInputArchive input = new BinaryInputArchive(new ByteBufInputStream(frame));
            if (established) {
                ReplyHeader header = new ReplyHeader();
                header.deserialize(input, "");
                onReply(context, header);
            } else {
                ConnectResponse response = new ConnectResponse();
                response.deserialize(input, "");
                onHandshake(context, response);
            }
        }

        private void onHandshake(ChannelHandlerContext context, ConnectResponse response) throws IOException {
            if (response.getTimeOut() <= 0) {
                become(State.EXPIRED);
                var _ = context.close();
                return;
            }
            established = true;
            id = response.getSessionId();
            password = response.getPasswd();
            if (hasWatch) {
                send(
                        context,
                        new RequestHeader(ClientCnxn.SET_WATCHES_XID, ZooDefs.OpCode.setWatches),
                        new SetWatches(lastZxid, List.of(WATCHED), List.of(), List.of()));
            } else {
                requestWhatIsMissing(context);
            }
        }

        private void onReply(ChannelHandlerContext context, ReplyHeader header) throws IOException {
            if (header.getXid() == ClientCnxn.PING_XID) {
                return;
            }
            if (header.getXid() == ClientCnxn.NOTIFICATION_XID) {
                notifiedNanos = System.nanoTime();
                hasWatch = false;
                requestWhatIsMissing(context);
                return;
            }
            // The response to an earlier create may have been lost.
            if (!ResultCodes.isOk(header.getErr()) && header.getErr() != KeeperException.Code.NODEEXISTS.intValue()) {
                throw new IOException(ResultCodes.name(header.getErr()));
            }
            lastZxid = Math.max(lastZxid, header.getZxid());
            if (header.getXid() != ClientCnxn.SET_WATCHES_XID) {
                hasWatch = hasNode;
                hasNode = true;
            }
            if (hasWatch) {
                become(State.READY);
            } else if (header.getXid() != ClientCnxn.SET_WATCHES_XID) {
                requestWhatIsMissing(context);
            }
        }

        private void requestWhatIsMissing(ChannelHandlerContext context) throws IOException {
            if (hasNode) {
                send(context, new RequestHeader(++lastXid, ZooDefs.OpCode.getData), new GetDataRequest(WATCHED, true));
            } else {
                send(
                        context,
                        new RequestHeader(++lastXid, ZooDefs.OpCode.create),
                        new CreateRequest(
                                PARENT + "/" + number,
                                RECORD,
                                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                CreateMode.EPHEMERAL.toFlag()));
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws IOException {
            if (event instanceof IdleStateEvent idle) {
                if (idle.state() == IdleState.WRITER_IDLE && established) {
                    send(context, new RequestHeader(ClientCnxn.PING_XID, ZooDefs.OpCode.ping));
                } else {
                    var _ = context.close();
                }
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }

        private void send(ChannelHandlerContext context, Record... records) throws IOException {
            ByteBuf frame = context.alloc().buffer().writeInt(0);
            BinaryOutputArchive output = new BinaryOutputArchive(new ByteBufOutputStream(frame));
            for (Record record : records) {
                record.serialize(output, "");
            }
            var _ = context.writeAndFlush(frame.setInt(0, frame.readableBytes() - Integer.BYTES));
        }
    }
}
