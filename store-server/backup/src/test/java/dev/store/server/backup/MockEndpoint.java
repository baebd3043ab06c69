package dev.store.server.backup;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** An HTTP server on loopback that records its requests. It stands for a bucket or a source of credentials. */
final class MockEndpoint implements AutoCloseable {

    record Call(URI uri, Headers headers, String body) {
        String header(String name) {
            return String.valueOf(headers.getFirst(name));
        }
    }

    /** A response; it is cut short if {@code missingBytes} is not 0. */
    record Reply(int status, String body, int missingBytes) {
        static Reply ok(String body) {
            return new Reply(200, body, 0);
        }

        static Reply error(int status, String code) {
            return new Reply(status, "<Error><Code>" + code + "</Code><Message>private</Message></Error>", 0);
        }
    }

    final List<Call> calls = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    MockEndpoint(Function<Call, Reply> replies) throws IOException {
        this(HttpServer.create(), replies);
    }

    @SuppressWarnings("AddressSelection") // a literal has one address
    MockEndpoint(HttpServer server, Function<Call, Reply> replies) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            Call call = new Call(
                    exchange.getRequestURI(),
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            calls.add(call);
            Reply reply = replies.apply(call);
            byte[] body = reply.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply.status(), (long) body.length + reply.missingBytes());
            exchange.getResponseBody().write(body);
            exchange.getResponseBody().flush();
            exchange.close();
        });
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
