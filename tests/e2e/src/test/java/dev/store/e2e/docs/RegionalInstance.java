package dev.store.e2e.docs;

import com.sun.net.httpserver.HttpServer;
import dev.store.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** An HTTP server on loopback that names its region in a response header. It keeps its port when it is restarted. */
final class RegionalInstance {
    static final String HEADER = "region";

    final int port = Ports.free();
    private final String region;
    private @Nullable HttpServer server;

    RegionalInstance(String region) {
        this.region = region;
    }

    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add(HEADER, region);
            // A call would fail if it reused an idle connection just as this server closes it.
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
    }

    void stop() {
        if (server != null) {
            server.stop(0);
            server = null;
        }
    }
}
