package dev.store.e2e.clients;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.store.harness.Await;
import dev.store.harness.Distribution;
import dev.store.harness.HarnessException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A running scenario driver, which makes calls with one client library. It exits when this JVM closes its input. */
final class Driver {
    /** The timeout of the client's calls. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    private final String name;
    private final Path log;
    private final Process process;
    private final PrintWriter input;
    private final AtomicLong ids = new AtomicLong();
    private final Map<String, Request> requests = new ConcurrentHashMap<>();

    Driver(String name, Path directory, List<String> launcher, Map<String, String> environment) throws IOException {
        this.name = name;
        this.log = directory.resolve(name + ".log");
        Path clients = Distribution.find().home().resolve("clients");
        ProcessBuilder builder = new ProcessBuilder(command(name, directory, launcher))
                .directory(clients.toFile())
                .redirectError(log.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("STORE_TIMEOUT", CALL_TIMEOUT.toSeconds() + "s");
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        process = builder.start();
        input = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        Thread reader = new Thread(this::readOutput, name + "-driver");
        reader.setDaemon(true);
        reader.start();
    }

    /** The command that builds the driver or installs its libraries if necessary, and then runs it under the launcher. */
    private static List<String> command(String name, Path directory, List<String> launcher) {
        String python =
                "PYTHONPATH=python/src exec \"$@\" \"$(python/environment test)\" -B python/tests/driver.py \"$0\"";
        String go = "go build -C go -race -o \"$0\" ./internal/driver && exec \"$@\" \"$0\"";
        String java = "exec \"$@\" \"$0\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + JavaDriver.class.getName();
        List<String> script = switch (name) {
            case "java" ->
                List.of(
                        java,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
            case "python" -> List.of(python, "blocking");
            case "asyncio" -> List.of(python, "asyncio");
            case "go" -> List.of(go, directory.resolve("go-driver").toString());
            default ->
                throw new IllegalArgumentException("client: " + name + " (expected: java, python, asyncio or go)");
        };
        return Stream.of(List.of("bash", "-c"), script, launcher)
                .flatMap(List::stream)
                .toList();
    }

    private void readOutput() {
        process.inputReader(StandardCharsets.UTF_8).lines().forEach(line -> {
            String[] parts = line.strip().split(" ", 2);
            requireNonNull(requests.get(parts[0])).receive(parts[1]);
        });
    }

    /** Sends a command with its arguments, without waiting. */
    Request send(Object... words) {
        String text = Stream.of(words).map(String::valueOf).collect(Collectors.joining(" "));
        Request request = new Request(this, Long.toString(ids.incrementAndGet()), text);
        requests.put(request.id(), request);
        input.println(request.id() + " " + text);
        return request;
    }

    /** Sends a command that must succeed, and waits for its response. */
    Request call(Object... words) {
        Request request = send(words);
        request.result();
        return request;
    }

    void requireRunning() {
        if (!process.isAlive()) {
            throw new HarnessException("the driver " + name + " has exited:\n" + log());
        }
    }

    /** Closes the client. The exit code also reports what Go's race detector has found. */
    void stop() {
        input.close();
        try {
            Await.until(Request.TIMEOUT, "the exit of the driver " + name, () -> !process.isAlive());
        } finally {
            process.destroyForcibly();
        }
        assertThat(process.exitValue()).as("%s:%n%s", name, log()).isZero();
    }

    /** The last part of the driver's standard error. */
    String log() {
        String text = contentOf(log.toFile(), StandardCharsets.UTF_8);
        return text.substring(Math.max(0, text.length() - 4_000));
    }

    /** The client's name, which scenarios also use in their keys and instance ids. */
    @Override
    public String toString() {
        return name;
    }
}
