package dev.store.server.core.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.testing.TestCluster;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the memory budget for the bodies of HTTP requests. */
@Isolated("fills a memory budget of the process")
class RequestMemoryTest extends HttpPortFixture {
    @Test
    void bodiesThatArriveSlowlyAreBoundedTogether() throws Exception {
        byte[] body = new byte[1 << 20];
        String length = "Content-Length: " + body.length;
        List<Socket> slow = new ArrayList<>();
        try {
            for (long held = body.length; held <= RequestMemory.MAX_BYTES; held += body.length) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port());
                slow.add(socket);
                socket.getOutputStream()
                        .write("POST /length HTTP/1.1\r\nHost: store\r\nContent-Length: 4000000\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                socket.getOutputStream().write(body);
            }
            TestCluster.await("all of it", () -> RequestMemory.heldBytes() >= (long) slow.size() * body.length);

            assertThat(post("/length", length, body)).startsWith("HTTP/1.1 429").contains("requests in flight");
            assertThat(post("/length", "Content-Length: 2", new byte[2])).endsWith("2 bytes");
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }

        TestCluster.await("the memory", () -> RequestMemory.heldBytes() < body.length);
        assertThat(post("/length", length, body)).endsWith(body.length + " bytes");
    }
}
