package dev.store.compat.differential.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * An HTTP and an HTTPS server on loopback for active checks. {@code /status/N} responds with that status,
 * {@code /redirect/N/PATH} redirects with that status, and {@code /strict} accepts only a POST with a certain header
 * and body.
 */
final class CheckedServer implements AutoCloseable {
    private static final String PASSWORD = "password";

    private final HttpServer http;
    private final HttpsServer https;

    CheckedServer(Path directory) throws IOException, GeneralSecurityException, InterruptedException {
        InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        https = HttpsServer.create(loopback, 0);
        https.setHttpsConfigurator(new HttpsConfigurator(selfSigned(directory.resolve("checked.p12"))));
        http = HttpServer.create(loopback, 0);
        for (HttpServer server : List.of(http, https)) {
            server.createContext("/", this::respond);
            server.start();
        }
    }

    String http() {
        return "127.0.0.1:" + http.getAddress().getPort();
    }

    String https() {
        return "127.0.0.1:" + https.getAddress().getPort();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String[] parts = exchange.getRequestURI().getPath().split("/", 4);
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            int status = switch (parts[1]) {
                case "status" -> Integer.parseInt(parts[2]);
                case "redirect" -> redirect(exchange, Integer.parseInt(parts[2]), "/" + parts[3]);
                case "loop" -> redirect(exchange, 302, "/loop");
                case "secure" -> redirect(exchange, 301, "https://" + https() + "/status/200");
                case "login" -> "Basic dTpw".equals(exchange.getRequestHeaders().getFirst("Authorization")) ? 200 : 401;
                default ->
                    exchange.getRequestMethod().equals("POST")
                                    && List.of("a", "b")
                                            .equals(exchange.getRequestHeaders().get("X-Key"))
                                    && body.equals("ping")
                            ? 200
                            : 400;
            };
            exchange.sendResponseHeaders(status, -1);
        }
    }

    private static int redirect(HttpExchange exchange, int status, String location) {
        exchange.getResponseHeaders().set("Location", location);
        return status;
    }

    private static SSLContext selfSigned(Path file) throws IOException, GeneralSecurityException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", file.toString()));
        command.addAll(
                List.of(("-genkeypair -keyalg EC -dname CN=checked -J-XX:TieredStopAtLevel=1 -storepass " + PASSWORD)
                        .split(" ")));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    @Override
    public void close() {
        http.stop(0);
        https.stop(0);
    }
}
