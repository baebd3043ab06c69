package dev.store.compat.kubernetes;

import dev.store.harness.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** One process of {@code store kubernetes sync}, with its log and metrics. */
record SyncReplica(Process process, Path logFile, int port) implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Empty while the process does not listen. */
    private Optional<HttpResponse<String>> get(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Await.TIMEOUT)
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> Optional.ofNullable(response))
                .join();
    }

    int status(String path) {
        return get(path).map(HttpResponse::statusCode).orElse(0);
    }

    /** The value of {@code store_sync_NAME}, summed over its labels. */
    long metric(String name) {
        return get("/metrics").stream()
                .flatMap(response -> response.body().lines())
                .filter(line -> line.startsWith("store_sync_" + name))
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    String log() {
        try {
            return Files.readString(logFile);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the process, so that it cannot release its lock. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
