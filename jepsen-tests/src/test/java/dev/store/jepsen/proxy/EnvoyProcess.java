package dev.store.jepsen.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.jepsen.cluster.Await;
import dev.store.jepsen.cluster.Ports;
import dev.store.jepsen.differential.PeerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A real Envoy that was started with a bootstrap file, plus an admin port. */
public final class EnvoyProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient ADMIN =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final int adminPort = Ports.free();
    private final PeerProcess process;

    /** Starts Envoy, and does not wait for it. */
    public EnvoyProcess(Path bootstrap) {
        String admin = "{admin: {address: {socket_address: {address: 127.0.0.1, port_value: " + adminPort + "}}}}";
        List<String> command = List.of(
                PeerProcess.program("envoy"),
                "-c",
                bootstrap.toString(),
                "--config-yaml",
                admin,
                "--disable-hot-restart",
                "--concurrency",
                "1",
                "--file-flush-interval-msec",
                "100",
                "--log-level",
                "warn");
        process = PeerProcess.start(command, Map.of(), Path.of(bootstrap + ".log"));
    }

    /** Waits until the probe succeeds. If it never does, stops Envoy and fails with its log. */
    public EnvoyProcess awaitReady(BooleanSupplier probe) {
        var unused = process.awaitReady(probe);
        return this;
    }

    /** Waits for a condition, and fails with Envoy's log if it does not come about. */
    public void await(String what, BooleanSupplier condition) {
        try {
            Await.until(TIMEOUT, what, () -> !process.isAlive() || condition.getAsBoolean());
        } catch (RuntimeException e) {
            throw new AssertionError(e.getMessage() + "; the last lines of Envoy's log:\n" + logTail(), e);
        }
        assertThat(process.isAlive()).as(this::logTail).isTrue();
    }

    /** The body of a page of the admin port. */
    public String admin(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path))
                .build();
        return ADMIN.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    /** Fails if Envoy has rejected any update since it started. */
    public void assertNothingRejected() {
        assertThat(admin("/stats?usedonly&filter=update_rejected").lines().filter(line -> !line.endsWith(": 0")))
                .as(this::logTail)
                .isEmpty();
    }

    /** Envoy's standard output and standard error. */
    public String log() {
        return process.log();
    }

    public String logTail() {
        return process.logTail();
    }

    @Override
    public void close() {
        process.close();
    }
}
