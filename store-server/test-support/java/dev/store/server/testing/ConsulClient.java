package dev.store.server.testing;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A test client for Consul's HTTP API. */
public final class ConsulClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String url;
    private final String token;

    public ConsulClient(int port) {
        this(port, "");
    }

    /**
     * Creates a client.
     *
     * @param token the caller's token; empty for an anonymous caller
     */
    public ConsulClient(int port, String token) {
        this.token = token;
        url = "http://127.0.0.1:" + port + "/v1/";
    }

    public record Response(int status, String body, HttpHeaders headers) {
        public long index() {
            return headers.firstValueAsLong("X-Consul-Index").orElse(0);
        }

        public String header(String name) {
            return headers.firstValue(name).orElse("");
        }

        public JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (JacksonException e) {
                throw new AssertionError(body, e);
            }
        }
    }

    private HttpRequest request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create(url + path))
                .header("X-Consul-Token", token)
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .build();
    }

    private static Response toResponse(HttpResponse<String> response) {
        return new Response(response.statusCode(), response.body(), response.headers());
    }

    public Response get(String path) {
        return send("GET", path, "");
    }

    public Response put(String path, String body) {
        return send("PUT", path, body);
    }

    public Response delete(String path) {
        return send("DELETE", path, "");
    }

    public Response send(String method, String path, String body) {
        return getAsync(method, path, body).join();
    }

    /** Sends a GET request without waiting for the response, for blocking queries. */
    public CompletableFuture<Response> getAsync(String path) {
        return getAsync("GET", path, "");
    }

    private CompletableFuture<Response> getAsync(String method, String path, String body) {
        return client.sendAsync(request(method, path, body), BodyHandlers.ofString())
                .orTimeout(20, TimeUnit.SECONDS)
                .thenApply(ConsulClient::toResponse);
    }
}
