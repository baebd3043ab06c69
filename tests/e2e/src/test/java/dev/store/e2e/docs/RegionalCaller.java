package dev.store.e2e.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Calls a service, one call after the other and without retries. The outcome of a call is the region of the {@link RegionalInstance}
 * that responded, or {@code failed}. Equal outcomes in a row form a series, so one failed call shows in the history.
 */
final class RegionalCaller implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(25);
    private static final int STEADY_CALLS = 10;
    private static final String FAILED = "failed";
    private static final Pattern SUCCESS =
            Pattern.compile("(?is)HTTP/1.1 200 .*\r\n" + RegionalInstance.HEADER + ": (\\w+)\r\n.*");

    private final String name;
    private final String service;
    private final List<Series> history = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> calling;
    private volatile boolean stopping;

    /** @param since when the first call of the series completed */
    private record Series(String outcome, Instant since, int calls) {}

    /** @param ports chooses the loopback port of each call; a call without a port fails */
    RegionalCaller(String name, String service, Supplier<Optional<String>> ports) {
        this.name = name;
        this.service = service;
        calling = CompletableFuture.runAsync(
                () -> {
                    while (!stopping) {
                        add(ports.get().map(this::call).orElse(FAILED));
                        Await.sleep(INTERVAL);
                    }
                },
                task -> new Thread(task, name + "-caller").start());
    }

    private String call(String port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))) {
            socket.setSoTimeout(60_000);
            String request = "GET / HTTP/1.1\r\nhost: " + service + "\r\nconnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            Matcher response =
                    SUCCESS.matcher(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            return response.matches() ? response.group(1) : FAILED;
        } catch (IOException e) {
            return FAILED;
        }
    }

    private synchronized void add(String outcome) {
        Series latest = latest();
        if (latest.outcome().equals(outcome)) {
            history.set(history.size() - 1, new Series(outcome, latest.since(), latest.calls() + 1));
        } else {
            history.add(new Series(outcome, Instant.now(), 1));
        }
    }

    private synchronized Series latest() {
        return history.isEmpty() ? new Series("", Instant.EPOCH, 0) : history.get(history.size() - 1);
    }

    /** Removes all series but the current one. */
    synchronized void clearHistory() {
        history.subList(0, history.size() - 1).clear();
    }

    /** Waits for more calls, until they steadily reach this region. Returns when the first call of that series completed. */
    Instant awaitCallsTo(String region) {
        Series before = latest();
        Await.until(Await.TIMEOUT, "calls of " + name + " to " + region, () -> {
            Series latest = latest();
            int calls = latest.calls() - (latest.since().equals(before.since()) ? before.calls() : 0);
            return calling.isDone() || (latest.outcome().equals(region) && calls >= STEADY_CALLS);
        });
        calling.getNow(null);
        return latest().since();
    }

    /** Checks the outcomes of all series so far, with spaces between them, against a regular expression. */
    void assertHistory(String expected) {
        assertThat(history.stream().map(Series::outcome).collect(Collectors.joining(" ")))
                .as("the calls of %s: %s", name, history)
                .matches(expected);
    }

    @Override
    public void close() {
        stopping = true;
        // awaitCallsTo reports a failure.
        calling.exceptionally(failure -> null).join();
    }

    @Override
    public String toString() {
        return name;
    }
}
