package dev.store.server.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpRequestWriter;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.testing.TestCluster;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the memory budget for the bodies of HTTP requests. */
@Isolated("fills a memory budget of the process")
class RequestMemoryTest extends HttpPortFixture {
    private final HttpRequestWriter ballast = HttpRequest.streaming(RequestHeaders.builder(HttpMethod.POST, "/")
            .scheme("http")
            .authority("store")
            .build());
    private final ServiceRequestContext ballastContext = ServiceRequestContext.of(ballast);

    @AfterEach
    void releaseBallast() {
        ballastContext.logBuilder().endRequest();
        ballastContext.logBuilder().endResponse();
        ballastContext.log().whenComplete().join();
    }

    /** Fills the budget without using memory or sockets. Real bodies of that size could time out before the last one has arrived. */
    private void fillTo(long total) throws Exception {
        byte[] part = new byte[1 << 20];
        for (long left = total - RequestMemory.heldBytes(); left > 0; left -= part.length) {
            ballast.write(HttpData.wrap(part, 0, (int) Math.min(part.length, left)));
        }
        ballast.close();
        new RequestMemory((context, request) ->
                        HttpResponse.of(request.subscribe().thenApply(done -> HttpResponse.of(200))))
                .serve(ballastContext, ballast)
                .aggregate()
                .join();
        assertThat(RequestMemory.heldBytes()).isEqualTo(total);
    }

    @Test
    void bodiesThatArriveSlowlyAreBoundedTogether() throws Exception {
        byte[] body = new byte[1 << 20];
        // The refusal closes the connection, so the refused body must be small enough to arrive at once.
        byte[] small = new byte[4 << 10];
        String length = "Content-Length: " + small.length;
        long full = RequestMemory.MAX_BYTES - small.length / 2;
        long before = full - 4L * body.length;
        fillTo(before);
        List<Socket> slow = new ArrayList<>();
        try {
            for (long held = before; held < full; held += body.length) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port());
                slow.add(socket);
                socket.getOutputStream()
                        .write("POST /length HTTP/1.1\r\nHost: store\r\nContent-Length: 4000000\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                socket.getOutputStream().write(body);
            }
            TestCluster.await("all of it", () -> RequestMemory.heldBytes() >= full);

            assertThat(post("/length", length, small))
                    .startsWith("HTTP/1.1 429")
                    .contains("requests in flight");
            assertThat(post("/length", "Content-Length: 2", new byte[2])).endsWith("2 bytes");
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }

        TestCluster.await("the memory", () -> RequestMemory.heldBytes() <= before);
        assertThat(post("/length", "Content-Length: " + body.length, body)).endsWith(body.length + " bytes");
        releaseBallast();
        TestCluster.await("the ballast", () -> RequestMemory.heldBytes() < body.length);
    }
}
