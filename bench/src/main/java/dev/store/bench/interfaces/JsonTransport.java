package dev.store.bench.interfaces;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Sends the steps of {@link GrpcTransport} to a JSON gateway of those methods. */
final class JsonTransport implements Transport {
    private static final HttpClient STREAMS =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final List<String> endpoints;
    private final UnaryOperator<String> paths;
    private final HttpTransport http;

    /** @param paths maps {@code Service/Method} to its path */
    JsonTransport(List<String> endpoints, int clients, UnaryOperator<String> paths) {
        this.endpoints = endpoints;
        this.paths = CacheBuilder.newBuilder().build(CacheLoader.from(paths::apply))::getUnchecked;
        this.http = new HttpTransport(endpoints, clients, "", Map.of("Content-Type", "application/json"));
    }

    @Override
    public CompletableFuture<Reply> send(int client, Script.Step step) {
        String path = paths.apply(step.path());
        return step.method().equals(GrpcTransport.OPEN)
                ? Transport.blocking(() -> firstMessage(endpoints.get(client % endpoints.size()), path, step.body()))
                : http.send(client, new Script.Step("POST", path, step.body()));
    }

    /** A stream can be ended only by closing its connection. */
    private static Reply firstMessage(String endpoint, String path, String body)
            throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = STREAMS.send(
                HttpRequest.newBuilder(URI.create("http://" + endpoint + path))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofLines());
        try (Stream<String> lines = response.body()) {
            String first = lines.filter(line -> line.contains("{")).findFirst().orElse("");
            if (response.statusCode() != 200 || first.isEmpty()) {
                throw new IOException(path + ": " + response.statusCode() + " " + first);
            }
            return Reply.of(first.length());
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
