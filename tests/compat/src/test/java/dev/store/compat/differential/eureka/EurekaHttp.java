package dev.store.compat.differential.eureka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** A client of one server's Eureka interface. */
final class EurekaHttp {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final String address;

    /** @param address {@code HOST:PORT} */
    EurekaHttp(String address) {
        this.address = address;
    }

    HttpResponse<String> send(EurekaRequest request) {
        HttpRequest.Builder http = HttpRequest.newBuilder(URI.create("http://" + address + "/eureka/" + request.path()))
                .timeout(TIMEOUT)
                .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()));
        request.headers().forEach(http::header);
        try {
            return client.send(http.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + request, e);
        }
    }

    boolean isReady() {
        try {
            return send(EurekaRequest.get("apps")).statusCode() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }
}
