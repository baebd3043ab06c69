package dev.store.server.dns;

import dev.store.server.kernel.memory.SocketBufferAllocator;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP sockets of the DNS port.
 *
 * <p>A response must come from the address that the query was sent to (RFC 2181, section 4.1), but a wildcard socket leaves the
 * choice to the kernel, and Java cannot tell which address a packet was sent to. So a wildcard listener also binds each local
 * address. A packet that still arrives on the wildcard socket suggests a new address, such as a floating one, and starts a new scan.
 */
final class UdpSockets implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UdpSockets.class);

    /** The size of the receive buffer, which holds queries that arrive while the thread is busy. */
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

    private static final int MAX_ADDRESSES = 256;
    private static final long SCAN_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final DnsResponder responder;
    private final EventLoopGroup eventLoops;
    private final Executor scanner;
    private final Supplier<List<InetAddress>> localAddresses;
    private final LongSupplier nanos;
    private final AtomicLong scannedAtNanos;

    /** Guarded by this, as is the map. Null while closed. */
    private @Nullable Channel listener;

    private final Map<InetAddress, Channel> byAddress = new HashMap<>();

    /**
     * Creates the sockets, unbound.
     *
     * @param scanner lists and binds addresses, which blocks
     */
    UdpSockets(
            DnsResponder responder,
            EventLoopGroup eventLoops,
            Executor scanner,
            Supplier<List<InetAddress>> localAddresses,
            LongSupplier nanos) {
        this.responder = responder;
        this.eventLoops = eventLoops;
        this.scanner = scanner;
        this.localAddresses = localAddresses;
        this.nanos = nanos;
        this.scannedAtNanos = new AtomicLong(nanos.getAsLong() - SCAN_PAUSE_NANOS);
    }

    /** The addresses of all network interfaces. */
    static List<InetAddress> interfaceAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList();
        } catch (SocketException e) {
            LOG.warn("cannot list the network interfaces; DNS responses may come from another address", e);
            return List.of();
        }
    }

    /** Binds the listen address, and returns the finished attempt. */
    synchronized ChannelFuture open(InetSocketAddress address) {
        ChannelFuture bound = bind(address, false);
        if (bound.isSuccess()) {
            listener = bound.channel();
            if (address.getAddress().isAnyLocalAddress()) {
                // Set only now, so that the first bind fails if another process has the port.
                bound.channel().config().setOption(ChannelOption.SO_REUSEADDR, true);
                scan();
            }
        }
        return bound;
    }

    private ChannelFuture bind(InetSocketAddress address, boolean shared) {
        return new Bootstrap()
                .group(eventLoops)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.ALLOCATOR, SocketBufferAllocator.ofProcess())
                .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                .option(ChannelOption.SO_REUSEADDR, shared)
                .handler(new PacketHandler())
                .bind(address)
                .awaitUninterruptibly();
    }

    private void scanSoon() {
        long now = nanos.getAsLong();
        long last = scannedAtNanos.get();
        if (now - last >= SCAN_PAUSE_NANOS && scannedAtNanos.compareAndSet(last, now)) {
            scanner.execute(this::scan);
        }
    }

    private synchronized void scan() {
        Channel wildcard = listener;
        if (wildcard == null) {
            return;
        }
        int port = ((InetSocketAddress) wildcard.localAddress()).getPort();
        List<InetAddress> addresses =
                localAddresses.get().stream().distinct().limit(MAX_ADDRESSES).toList();
        byAddress.forEach((address, channel) -> {
            if (!addresses.contains(address)) {
                var _ = channel.close();
            }
        });
        byAddress.keySet().retainAll(addresses);
        for (InetAddress address : addresses) {
            if (!byAddress.containsKey(address)) {
                ChannelFuture bound = bind(new InetSocketAddress(address, port), true);
                if (bound.isSuccess()) {
                    byAddress.put(address, bound.channel());
                } else {
                    LOG.debug("cannot bind the DNS port of {}", address, bound.cause());
                }
            }
        }
    }

    @Override
    public synchronized void close() {
        byAddress.values().forEach(channel -> channel.close().awaitUninterruptibly());
        byAddress.clear();
        if (listener != null) {
            listener.close().awaitUninterruptibly();
            listener = null;
        }
    }

    private final class PacketHandler extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            InetSocketAddress from = packet.sender();
            InetAddress local = packet.recipient().getAddress();
            if (local.isAnyLocalAddress()) {
                scanSoon();
            }
            var _ = responder
                    .respond(ByteBufUtil.getBytes(packet.content()), from.getAddress(), local, true)
                    .thenAccept(response -> send(context, response, from));
        }

        private static void send(ChannelHandlerContext context, byte @Nullable [] response, InetSocketAddress to) {
            if (response != null) {
                var _ = context.writeAndFlush(
                        new DatagramPacket(Unpooled.wrappedBuffer(response), to), context.voidPromise());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // The socket serves all clients, so one failed response must not close it.
            LOG.debug("a response over UDP failed", cause);
        }
    }
}
