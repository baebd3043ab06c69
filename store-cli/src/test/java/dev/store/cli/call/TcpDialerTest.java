package dev.store.cli.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests host name resolution and the fallback between the addresses of a host. */
class TcpDialerTest {
    private static final long TIMEOUT_MILLIS = 20_000;

    @Test
    void aDeadAddressOfAHostIsSkipped() throws IOException {
        InetAddress dead = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        InetAddress alive = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, alive)) {
            Endpoint endpoint = new Endpoint("store.example", server.getLocalPort());

            try (Socket socket =
                    new TcpDialer(host -> new InetAddress[] {dead, alive}).connect(endpoint, TIMEOUT_MILLIS, 0)) {
                assertThat(socket.getInetAddress()).isEqualTo(alive);
            }
        }
    }

    @Test
    void aHangingLookupTimesOut() {
        CountDownLatch never = new CountDownLatch(1);
        TcpDialer dialer = new TcpDialer(host -> {
            try {
                never.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return new InetAddress[0];
        });

        assertThatThrownBy(() -> dialer.connect(new Endpoint("store.example", 1), 10, 0))
                .isInstanceOf(SocketTimeoutException.class);
        never.countDown();
    }

    @Test
    void anAddressIsNotLookedUp() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Endpoint endpoint = new Endpoint("127.0.0.1", server.getLocalPort());
            TcpDialer dialer = new TcpDialer(host -> {
                throw new IOException("looked up " + host);
            });

            try (Socket socket = dialer.connect(endpoint, TIMEOUT_MILLIS, 0)) {
                assertThat(socket.isConnected()).isTrue();
            }
        }
    }
}
