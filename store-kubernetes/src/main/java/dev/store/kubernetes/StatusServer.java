package dev.store.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.HostAndPort;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server for probes and metrics. */
final class StatusServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StatusServer.class);

    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    StatusServer(List<InetSocketAddress> addresses, Election election, SyncMetrics metrics) throws IOException {
        // The JDK's server takes its limits only from system properties.
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        System.setProperty("jdk.httpserver.maxConnections", "100");
        server = bind(addresses);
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

    /** Binds the first of the addresses that is free. */
    private static HttpServer bind(List<InetSocketAddress> addresses) throws IOException {
        InetSocketAddress address = addresses.get(0);
        try {
            return HttpServer.create(address, 0);
        } catch (IOException e) {
            String failure = "cannot listen on " + text(address) + ": " + e.getMessage();
            if (addresses.size() == 1) {
                throw new IOException(failure, e);
            }
            LOG.warn("{}; using {} for probes and metrics", failure, text(addresses.get(1)));
            return bind(addresses.subList(1, addresses.size()));
        }
    }

    private static String text(InetSocketAddress address) {
        return HostAndPort.fromParts(address.getHostString(), address.getPort()).toString();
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
