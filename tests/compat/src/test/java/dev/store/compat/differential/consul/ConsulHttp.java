package dev.store.compat.differential.consul;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A client of Consul's HTTP API on one server. Paths are relative to {@code /v1/} and must be percent-encoded. */
public final class ConsulHttp {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final String address;

    /** @param address {@code HOST:PORT} */
    public ConsulHttp(String address) {
        this.address = address;
    }

    public String address() {
        return address;
    }

    public ConsulResponse get(String path) {
        return send("GET", path, "");
    }

    public ConsulResponse put(String path, String body) {
        return send("PUT", path, body);
    }

    public ConsulResponse send(String method, String path, String body) {
        try {
            return ConsulResponse.of(client.send(request(method, path, body), HttpResponse.BodyHandlers.ofString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + method + " " + path, e);
        }
    }

    /** Starts a blocking query. */
    public CompletableFuture<ConsulResponse> getAsync(String path) {
        return client.sendAsync(request("GET", path, ""), HttpResponse.BodyHandlers.ofString())
                .thenApply(ConsulResponse::of);
    }

    private HttpRequest request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + path))
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
    }
}
