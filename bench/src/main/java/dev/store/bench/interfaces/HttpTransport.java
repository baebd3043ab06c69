package dev.store.bench.interfaces;

import dev.store.bench.load.HttpClients;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends steps as HTTP requests. */
final class HttpTransport implements Transport {
    private final HttpClients http;
    private final String prefix;
    private final Map<String, String> headers;

    HttpTransport(List<String> endpoints, int clients, String prefix, Map<String, String> headers) {
        this.http = new HttpClients(endpoints, clients, 1);
        this.prefix = prefix;
        this.headers = headers;
    }

    @Override
    public CompletableFuture<Reply> send(int client, Script.Step step) {
        return http.send(client, step.method(), prefix + step.path(), step.body(), headers)
                .thenApply(response -> {
                    if (response.status() / 100 != 2) {
                        throw new IllegalStateException(step.path() + ": " + response.status() + " " + response.body());
                    }
                    return new Reply(response.bytes(), response::body, response.index());
                });
    }

    @Override
    public void close() {
        http.close();
    }
}
