package dev.store.cli.access;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.store.cli.error.ExitCode;
import dev.store.cli.error.LocalFailure;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The web server on loopback to which an identity provider sends the browser after a login (RFC 8252, section 7.3). */
final class LoopbackRedirect implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final String PATH = "/callback";

    /** The page takes the code out of the address bar. It is fixed, because a request can contain any text. */
    private final HttpServer server;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final BlockingQueue<String> response = new ArrayBlockingQueue<>(1);
    private volatile @Nullable String state;

    /** @param port 0 for any free port */
    LoopbackRedirect(int port) throws IOException {
        try {
            InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
            server = HttpServer.create(new InetSocketAddress(loopback, port), 0);
        } catch (BindException e) {
            throw new LocalFailure(
                    "LOCAL_FAILURE",
                    "cannot listen on " + HOST + ":" + port + ": " + e.getMessage(),
                    "Stop the program that uses this port, or choose another with --redirect-port.",
                    ExitCode.FAILED);
        }
        server.setExecutor(threads);
        server.createContext(PATH, this::respond);
        server.start();
    }

    String uri() {
        return "http://" + HOST + ":" + server.getAddress().getPort() + PATH;
    }

    /** Ignores requests without this state, so that neither an old tab nor another program can end the login. */
    void expect(String state) {
        this.state = state;
    }

    /** Returns the query with which the browser arrived, or null after the timeout. */
    @Nullable
    String await(Duration timeout) throws InterruptedException {
        return response.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String query = exchange.getRequestURI().getRawQuery();
        boolean expected = state != null && query != null && ("&" + query + "&").contains("&state=" + state + "&");
        byte[] page = page(expected
                        ? "You can close this tab. The terminal shows the result of the login."
                        : "This page does not belong to the running login. Open the URL that the terminal shows.")
                .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/html; charset=utf-8");
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.sendResponseHeaders(expected ? 200 : 400, page.length);
            exchange.getResponseBody().write(page);
        } finally {
            if (expected) {
                var _ = response.offer(query);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private static String page(String message) {
        return """
            <!doctype html><html lang="en"><meta charset="utf-8"><title>Store</title><link rel="icon" href="data:,">
            <script>history.replaceState(null, "", "/callback")</script>
            <body style="font: 16px system-ui; margin: 20vh auto; max-width: 30em"><h1>store login</h1><p>%s</p>
            """.formatted(message);
    }
}
