package dev.store.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The HTTP server for probes and metrics. */
final class StatusServer implements AutoCloseable {
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    StatusServer(InetSocketAddress address, Election election, SyncMetrics metrics) throws IOException {
        // The JDK's server takes its limits only from system properties.
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        System.setProperty("jdk.httpserver.maxConnections", "100");
        server = HttpServer.create(address, 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            switch (exchange.getRequestURI().getPath()) {
                case "/livez" -> respond(exchange, 200, "ok\n");
                case "/readyz" -> {
                    Optional<String> reason = election.whyNotReady();
                    respond(exchange, reason.isEmpty() ? 200 : 503, reason.orElse("ok") + "\n");
                }
                case "/metrics" ->
                    respond(exchange, 200, metrics.render(election.whyNotReady().isEmpty(), election.term()));
                default -> respond(exchange, 404, "not found; use /livez, /readyz or /metrics\n");
            }
        });
        server.start();
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(UTF_8);
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(status, head ? -1 : body.length);
            if (!head) {
                exchange.getResponseBody().write(body);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
