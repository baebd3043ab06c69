package dev.store.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.harness.Await;
import dev.store.harness.PeerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A real Envoy that was started with a bootstrap file, and has an admin socket. */
public final class EnvoyProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path adminSocket;
    private final PeerProcess process;

    /** Starts Envoy, and does not wait for it. */
    public EnvoyProcess(Path bootstrap, String... options) {
        adminSocket = adminSocket(bootstrap);
        String admin = "{admin: {address: {pipe: {path: " + adminSocket + "}}}}";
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
        process = PeerProcess.start(
                Stream.concat(command.stream(), Stream.of(options)).toList(), Map.of(), Path.of(bootstrap + ".log"));
    }

    /** Waits until the probe succeeds. If it never does, stops Envoy and fails with its log. */
    public EnvoyProcess awaitReady(BooleanSupplier probe) {
        var _ = process.awaitReady(probe);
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

    /** The body of a page of the admin interface. */
    public String admin(String path) {
        try (SocketChannel admin = SocketChannel.open(UnixDomainSocketAddress.of(adminSocket))) {
            admin.write(StandardCharsets.UTF_8.encode(
                    "GET " + path + " HTTP/1.1\r\nhost: admin\r\nconnection: close\r\n\r\n"));
            String response = new String(Channels.newInputStream(admin).readAllBytes(), StandardCharsets.UTF_8);
            // Only the head and the sizes of chunks end with CRLF.
            return response.substring(response.indexOf("\r\n\r\n") + 2).replaceAll("\r\n([0-9a-f]+\r\n)?", "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The socket that a file with {@code --metrics} names, or else a new one. */
    private static Path adminSocket(Path bootstrap) {
        try {
            Matcher named = Pattern.compile("\"(/[^\"]+\\.sock)\"").matcher(Files.readString(bootstrap));
            return Path.of(named.find() ? named.group(1) : "/tmp/envoy-" + UUID.randomUUID() + ".sock");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
        adminSocket.toFile().deleteOnExit();
    }
}
