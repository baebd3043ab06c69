package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.linecorp.armeria.common.HttpResponse;
import dev.store.raft.v1.ClientLoad;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests new connections to an HTTP server whose event loop is busy. */
class BusyHttpPortTest extends HttpPortFixture {
    private final List<Socket> sockets = new ArrayList<>();

    private Socket send(HttpServer busy, String path) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), busy.port());
        sockets.add(socket);
        socket.setSoTimeout(20_000);
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: store\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    @Test
    void waitingClientsAreServedUnlessTheyGiveUp() throws Exception {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch resume = new CountDownLatch(1);
        routes.add((table, store) -> table.add("/block", (context, request) -> {
            blocked.countDown();
            Uninterruptibles.awaitUninterruptibly(resume);
            return HttpResponse.of("done");
        }));
        try (HttpServer busy = routes.start(ANY)) {
            List<Socket> patient = new ArrayList<>(List.of(send(busy, "/block")));
            blocked.await();
            for (int i = 0; i < 64; i++) {
                patient.add(send(busy, "/ping"));
            }
            Socket gone = send(busy, "/ping");
            gone.shutdownOutput();
            assertThat(gone.getInputStream().readAllBytes()).isEmpty();
            assertThat(grpc.load().check()).isEqualTo(ClientLoad.CLIENT_LOAD_DELAYED);
            resume.countDown();
            for (Socket socket : patient) {
                assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            }
        } finally {
            resume.countDown();
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
