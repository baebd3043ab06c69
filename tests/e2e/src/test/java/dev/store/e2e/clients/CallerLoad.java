package dev.store.e2e.clients;

import dev.store.harness.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Sends POST requests to the port of one caller from several threads, without retries, and records each outcome. */
final class CallerLoad implements AutoCloseable {
    private static final int THREADS = 2;
    private static final Duration PAUSE = Duration.ofMillis(40);

    /** @param body the port of the instance if the request has succeeded, and otherwise the error */
    record Outcome(long startNanos, long endNanos, boolean succeeded, String body) {}

    final String name;
    private final HttpRequest request;
    private final HttpClient http;
    private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private volatile boolean running = true;

    CallerLoad(String name, int port) {
        this.name = name;
        // Envoy routes by the host, which this client sends only to a proxy.
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)))
                .build();
        this.request = HttpRequest.newBuilder(URI.create("http://pay/"))
                .timeout(Duration.ofSeconds(30))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
    }

    void start() {
        for (int i = 0; i < THREADS; i++) {
            threads.execute(() -> {
                while (running) {
                    outcomes.add(send());
                    Await.sleep(PAUSE);
                }
            });
        }
    }

    Outcome send() {
        long start = System.nanoTime();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> failure == null
                        ? new Outcome(start, System.nanoTime(), response.statusCode() == 200, response.body())
                        : new Outcome(start, System.nanoTime(), false, failure.toString()))
                .join();
    }

    List<Outcome> outcomes() {
        return List.copyOf(outcomes);
    }

    @Override
    public void close() {
        running = false;
        threads.close();
        http.close();
    }
}
