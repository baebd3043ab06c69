package dev.store.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.HarnessException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** One request to a {@link Driver}, with its response and the events of the resource that it opened. */
final class Request {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Driver driver;
    private final String id;
    private final String text;
    private final CompletableFuture<String> response = new CompletableFuture<>();
    private final Queue<String> events = new ConcurrentLinkedQueue<>();

    Request(Driver driver, String id, String text) {
        this.driver = driver;
        this.id = id;
        this.text = text;
    }

    Driver driver() {
        return driver;
    }

    String id() {
        return id;
    }

    void receive(String line) {
        if (line.matches("(ok|error)( .*)?")) {
            response.complete(line);
        } else {
            events.add(line);
        }
    }

    boolean isDone() {
        return response.isDone();
    }

    /** Waits for the response, which starts with {@code ok} or {@code error}. */
    String response() {
        await("a response", response::isDone);
        return response.join();
    }

    boolean succeeded() {
        return response().startsWith("ok");
    }

    /** Waits for a successful response, and returns the words after {@code ok}. */
    String result() {
        assertThat(response()).as("%s", this).startsWith("ok");
        return response().substring(2).strip();
    }

    long number() {
        return Long.parseLong(result());
    }

    /** Waits for an error response, and returns its code and outcome, such as {@code NO_LEADER definite}. */
    String error() {
        assertThat(response()).as("%s", this).startsWith("error ");
        String[] words = response().split(" ", 4);
        return words[1] + " " + words[2];
    }

    List<String> events() {
        return List.copyOf(events);
    }

    /** Waits until this is the latest event. */
    void awaitLatest(String event) {
        await(event, () -> latest().equals(event) || latest().startsWith("failed "));
        assertThat(latest()).as("%s", this).isEqualTo(event);
    }

    /** Waits for the last of these events, and checks that exactly these have arrived, in order. */
    void awaitExactly(List<String> expected) {
        awaitLatest(expected.get(expected.size() - 1));
        assertThat(events()).as("%s", this).containsExactlyElementsOf(expected);
    }

    /** Waits until the client says that the resource is stale, or that it is not. */
    void awaitStale(boolean stale) {
        await("stale=" + stale, () -> driver.call("stale", id).result().equals(Boolean.toString(stale)));
    }

    /** Closes the resource. That may fail during a fault, so the caller decides whether to check the response. */
    Request close() {
        Request closing = driver.send("close", id);
        closing.response();
        return closing;
    }

    String latest() {
        return events.stream().reduce("", (earlier, later) -> later);
    }

    private void await(String what, Supplier<Boolean> done) {
        try {
            Await.until(TIMEOUT, what, () -> {
                driver.requireRunning();
                return done.get();
            });
        } catch (HarnessException e) {
            throw new AssertionError(
                    this + ": expected " + what + ", the latest event is '" + latest() + "'\n" + driver.log(), e);
        }
    }

    @Override
    public String toString() {
        return "%s: %.200s".formatted(driver, text);
    }
}
