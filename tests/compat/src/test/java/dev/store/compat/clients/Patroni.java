package dev.store.compat.clients;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.store.compat.proxy.Postgres;
import dev.store.harness.Await;
import dev.store.harness.ExternalCommand;
import dev.store.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A running Patroni with a real PostgreSQL. */
final class Patroni implements AutoCloseable {
    private static final Duration CALL = Duration.ofSeconds(5);

    private final HttpClient http = HttpClient.newBuilder().connectTimeout(CALL).build();
    private final int restPort = Ports.free();
    private final int postgresPort = Ports.free();
    private final Path directory;
    private final Path home;
    private final Path settings;
    private final ExternalCommand command;
    private final ExternalCommand.Running running;

    /** @param store the YAML section that connects Patroni to Store */
    Patroni(Path directory, String scope, String name, String store) throws IOException {
        this.directory = directory;
        this.home = Postgres.createHome(directory, scope + "-" + name);
        this.settings = Files.writeString(home.resolve("patroni.yml"), yaml(scope, name, store));
        this.command = new ExternalCommand(Postgres.asPostgres(program("patroni")), directory, Map.of());
        this.running = command.start(settings.toString());
    }

    int postgresPort() {
        return postgresPort;
    }

    String log() {
        return running.printed();
    }

    /**
     * Waits until the health check of a role passes. The role in Patroni's status is not enough: during bootstrap it is
     * {@code master} before Patroni has written the leader key.
     */
    void awaitRole(String role) {
        Await.until(
                Await.TIMEOUT,
                "the role " + role + ": " + running.output(),
                () -> get("/" + role).isPresent()
                        && status("role").equals(role)
                        && status("state").equals("running"));
    }

    /** Waits until Patroni has had responses from Store for five more seconds. */
    void awaitMoreLoops() {
        long before = lastSeen();
        Await.until(Await.TIMEOUT, "more loops of Patroni: " + running.output(), () -> lastSeen() >= before + 5);
    }

    /** Returns a field of Patroni's status; empty while Patroni is unreachable. */
    String status(String field) {
        return get("/patroni")
                .map(body -> JsonParser.parseString(body).getAsJsonObject().get(field))
                .map(JsonElement::getAsString)
                .orElse("");
    }

    /** Returns the body of a response from Patroni's REST API; empty unless the status is 200. */
    private Optional<String> get(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + restPort + path))
                .timeout(CALL)
                .build();
        try {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** The output of {@code patronictl list}. */
    String list() {
        List<String> patronictl = List.of(program("patronictl"), "-c", settings.toString());
        try (ExternalCommand list = new ExternalCommand(patronictl, directory, Map.of())) {
            return list.run("list").output();
        }
    }

    /** Sends SIGTERM, on which Patroni stops PostgreSQL. If it does not, this method kills the remaining processes. */
    @Override
    public void close() throws IOException, InterruptedException {
        running.process().destroy();
        running.process().waitFor(1, TimeUnit.MINUTES);
        command.close();
        Path pid = home.resolve("data/postmaster.pid");
        if (Files.exists(pid)) {
            long postmaster = Long.parseLong(Files.readAllLines(pid).get(0).strip());
            ProcessHandle.of(postmaster).ifPresent(ProcessHandle::destroyForcibly);
            throw new AssertionError("Patroni left PostgreSQL behind: " + log());
        }
    }

    /** When Patroni last had a response from Store, in seconds since the epoch. */
    private long lastSeen() {
        String seconds = status("dcs_last_seen");
        return seconds.isEmpty() ? 0 : Long.parseLong(seconds);
    }

    private String yaml(String scope, String name, String store) throws IOException {
        return """
                scope: %6$s
                name: %7$s
                restapi: {listen: "127.0.0.1:%1$d", connect_address: "127.0.0.1:%1$d"}
                %2$s
                watchdog: {mode: "off"}
                bootstrap:
                  dcs: {ttl: 22, loop_wait: 1, retry_timeout: 10}
                  initdb: [encoding: UTF8, no-sync]
                postgresql:
                  listen: "127.0.0.1:%3$d"
                  connect_address: "127.0.0.1:%3$d"
                  data_dir: %4$s/data
                  bin_dir: %5$s
                  pgpass: %4$s/pgpass
                  basebackup: {checkpoint: fast}
                  authentication:
                    superuser: {username: postgres, password: secret}
                    replication: {username: replicator, password: secret}
                  parameters: {unix_socket_directories: %4$s}
                """.formatted(restPort, store, postgresPort, home, Postgres.postgresPrograms(), scope, name);
    }

    private static String program(String name) {
        Optional<Path> found = ExternalCommand.find(name).findFirst();
        assertTrue(found.isPresent(), name + " is not on the PATH (expected: the package patroni)");
        return found.orElseThrow().toString();
    }
}
