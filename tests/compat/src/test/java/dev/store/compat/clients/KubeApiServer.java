package dev.store.compat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.harness.Await;
import dev.store.harness.PeerProcess;
import dev.store.harness.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** A real kube-apiserver on loopback, with a client that is its administrator. */
public final class KubeApiServer implements AutoCloseable {
    private static final Duration CALL = Duration.ofMinutes(3);

    private final int port = Ports.free();
    private final String token = UUID.randomUUID().toString();
    private final Path log;
    private final List<String> command;
    private final HttpClient http;
    private PeerProcess process;

    /** @param directory holds {@code ca.pem}, and the server's {@code api.pem} and {@code api-key.pem}; the server runs in it */
    public KubeApiServer(Path directory, List<String> storageFlags) throws IOException, GeneralSecurityException {
        Files.writeString(directory.resolve("tokens.csv"), token + ",admin,1,system:masters\n");
        byte[] key = KeyPairGenerator.getInstance("RSA")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        Files.writeString(
                directory.resolve("accounts.key"),
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n");
        command = new ArrayList<>(List.of(
                PeerProcess.program("kube-apiserver"),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none",
                "--tls-cert-file=api.pem",
                "--tls-private-key-file=api-key.pem",
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key",
                "--service-account-issuer=https://127.0.0.1:" + port,
                "--service-cluster-ip-range=10.96.0.0/16",
                // The default of one minute cuts off a list of 300 MB on a slow machine.
                "--request-timeout=10m",
                "--token-auth-file=tokens.csv",
                "--authorization-mode=RBAC"));
        command.addAll(storageFlags);
        log = directory.resolve("kube-apiserver.log");
        http = TrustingClients.of(directory.resolve("ca.pem"));
        process = start();
    }

    /** The server's URL, which is also the issuer of its tokens. */
    public String url() {
        return "https://127.0.0.1:" + port;
    }

    public String adminToken() {
        return token;
    }

    /** Kills the server, starts it again and waits until it is ready. */
    public void restart() {
        process.close();
        process = start();
    }

    /** The log since the last start. */
    public String log() {
        return process.log();
    }

    public HttpResponse<String> get(String path) {
        return http.sendAsync(request(path).build(), BodyHandlers.ofString()).join();
    }

    /** A response that is too large to hold in memory. */
    InputStream download(String path) {
        HttpResponse<InputStream> response = http.sendAsync(request(path).build(), BodyHandlers.ofInputStream())
                .join();
        assertThat(response.statusCode()).as(path).isEqualTo(200);
        return response.body();
    }

    /** The events of a watch, which ends when the stream is closed. */
    public Stream<JsonObject> watch(String pathAndQuery) {
        HttpResponse<Stream<String>> response = http.sendAsync(
                        request(pathAndQuery + "&watch=1&timeoutSeconds=600").build(), BodyHandlers.ofLines())
                .join();
        assertThat(response.statusCode()).as(pathAndQuery).isEqualTo(200);
        return response.body().map(line -> JsonParser.parseString(line).getAsJsonObject());
    }

    public HttpResponse<String> post(String path, String json) {
        return send("POST", path, "application/json", json);
    }

    public HttpResponse<String> delete(String path) {
        return send("DELETE", path, "application/json", "");
    }

    /** Applies a JSON merge patch. */
    public JsonObject patch(String path, String json) {
        return parse(send("PATCH", path, "application/merge-patch+json", json));
    }

    /** Creates or updates an object with server-side apply. Unknown fields are errors. */
    public JsonObject apply(String path, String yaml) {
        String query = "?fieldManager=test&force=true&fieldValidation=Strict";
        return parse(send("PATCH", path + query, "application/apply-patch+yaml", yaml));
    }

    public HttpResponse<String> send(String method, String path, String contentType, String body) {
        HttpRequest request = request(path)
                .header("Content-Type", contentType)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.sendAsync(request, BodyHandlers.ofString()).join();
    }

    /** Creates an object, and returns it as it was stored. */
    public JsonObject create(String path, String json) {
        return parse(post(path, json));
    }

    public JsonObject read(String path) {
        return parse(get(path));
    }

    public static JsonObject parse(HttpResponse<String> response) {
        if (response.statusCode() >= 300) {
            throw new AssertionError(response + ": " + response.body());
        }
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    @Override
    public void close() {
        process.close();
    }

    private PeerProcess start() {
        return PeerProcess.start(command, Map.of(), log).awaitReady(this::isReady);
    }

    private boolean isReady() {
        // Each probe runs all of the server's checks.
        Await.sleep(Duration.ofMillis(500));
        try {
            return get("/readyz").statusCode() == 200;
        } catch (CompletionException notListening) {
            return false;
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url() + path))
                .header("Authorization", "Bearer " + token)
                .timeout(CALL);
    }
}
