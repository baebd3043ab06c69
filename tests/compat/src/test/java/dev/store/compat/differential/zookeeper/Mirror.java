package dev.store.compat.differential.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.compat.differential.Comparison;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Runs each step on the real server and on Store at the same time, and compares the results. {@link #close} reports all mismatches. */
final class Mirror implements AutoCloseable {
    private final Server real;
    private final Server store;
    private final Comparison comparison = Comparison.of("zookeeper");
    private final ExecutorService realSide = Executors.newSingleThreadExecutor();

    /** The results of one step. */
    record Results<T>(T real, T store) {}

    Mirror(Server real, Server store) {
        this.real = real;
        this.store = store;
    }

    <T> Results<T> run(Function<Server, T> step) {
        real.nextStep();
        store.nextStep();
        CompletableFuture<T> expected = CompletableFuture.supplyAsync(() -> step.apply(real), realSide);
        T actual = step.apply(store);
        Results<T> results = new Results<>(expected.join(), actual);
        assertThat(String.valueOf(results.real()))
                .as("the real server keeps the client's rules")
                .doesNotContain(Client.VIOLATION);
        return results;
    }

    /** Opens a new session for each name. */
    void connect(String... clients) {
        for (String client : clients) {
            same("connect " + client, server -> server.connect(client, Handshake.NEW));
        }
    }

    /** Sends each request in a step of its own. */
    void each(String client, Request... requests) {
        for (Request request : requests) {
            pipeline(client, request);
        }
    }

    /** Sends all requests before it reads a response. */
    void pipeline(String client, Request... requests) {
        same(client + ": " + Arrays.toString(requests), server -> server.call(client, requests));
    }

    /** Sends a request on a session of its own, because the server may close the connection. */
    void alone(Request request) {
        same(request.toString(), server -> callAlone(server, request));
    }

    void same(String description, Function<Server, ?> step) {
        same(description, run(step));
    }

    boolean same(String description, Results<?> results) {
        if (results.real() instanceof List<?> realLines && results.store() instanceof List<?> storeLines) {
            // A long message is cut off, so it starts at the first line that differs.
            int equal = Math.max(0, Arrays.mismatch(realLines.toArray(), storeLines.toArray()));
            return comparison.same(
                    equal == 0 ? description : "after " + equal + " equal lines of " + description,
                    realLines.subList(equal, realLines.size()),
                    storeLines.subList(equal, storeLines.size()));
        }
        return comparison.same(description, results.real(), results.store());
    }

    /** Requires the listed difference {@code id}. */
    void differs(String id, String description, Results<?> results) {
        comparison.differs(id, description, results.real(), results.store());
    }

    /** Requires that a result is the expected one, where the servers differ. */
    void expect(String description, Object expected, Object actual) {
        comparison.same(description + " (the first line is the expected result)", expected, actual);
    }

    void closeClients() {
        real.closeClients();
        store.closeClients();
    }

    static List<String> callAlone(Server server, Request request) {
        server.connect("X", Handshake.NEW);
        List<String> lines;
        try (Client client = server.client("X")) {
            lines = client.call(request);
            // The response shows whether the connection is still open.
            lines.addAll(client.call(Requests.withoutBody(Opcode.CLOSE_SESSION)));
        }
        // The other clients' members may not have applied the write yet.
        lines.addAll(server.drain());
        return lines;
    }

    @Override
    public void close() {
        try (comparison) {
            closeClients();
        } finally {
            realSide.shutdownNow();
        }
    }
}
