package dev.store.server.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Type;

/** Tests the source address of responses from a wildcard listener. Needs Linux, where all of 127.0.0.0/8 is local. */
@Tag("full")
@Timeout(60)
class UdpSocketsTest {
    @Test
    void aResponseComesFromTheQueriedAddress() throws Exception {
        InetAddress second = InetAddress.getByName("127.0.0.2");
        InetAddress floating = InetAddress.getByName("127.0.0.3");
        List<InetAddress> addresses = new CopyOnWriteArrayList<>(List.of(second));
        BlockingQueue<Runnable> scans = new LinkedBlockingQueue<>();
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (UdpSockets udp =
                new UdpSockets(new InMemoryDns().responder(), loops, scans::add, () -> addresses, () -> 0)) {
            int port = ((InetSocketAddress)
                            udp.open(new InetSocketAddress(0)).channel().localAddress())
                    .getPort();

            assertThat(source(second, port)).isEqualTo(second);

            addresses.add(floating);
            source(floating, port);
            scans.take().run();
            assertThat(source(floating, port)).isEqualTo(floating);
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    private static InetAddress source(InetAddress server, int port) throws IOException {
        try (DatagramSocket client = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            client.setSoTimeout(30_000);
            byte[] query = InMemoryDns.query("store.", Type.SOA).toWire();
            client.send(new DatagramPacket(query, query.length, server, port));
            DatagramPacket response = new DatagramPacket(new byte[512], 512);
            client.receive(response);
            return response.getAddress();
        }
    }
}
