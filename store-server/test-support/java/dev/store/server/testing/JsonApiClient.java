package dev.store.server.testing;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Calls a node's JSON API with the JDK's HTTP client. Headers are given as alternating names and values. */
public final class JsonApiClient {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final TestCluster.Node node;

    public JsonApiClient(TestCluster.Node node) {
        this.node = node;
    }

    /** Calls a method. Single quotes in the body stand for double quotes. */
    public Response post(String method, String body, String... headers) throws IOException, InterruptedException {
        return post(method, body.replace('\'', '"').getBytes(StandardCharsets.UTF_8), headers);
    }

    public Response post(String method, byte[] body, String... headers) throws IOException, InterruptedException {
        return send(
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body)),
                method,
                headers);
    }

    /** Sends a GET for a path below {@code /api/v1/}. */
    public Response get(String path, String... headers) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(), path, headers);
    }

    private Response send(HttpRequest.Builder request, String path, String... headers)
            throws IOException, InterruptedException {
        request.uri(URI.create("http://" + node.clientEndpoint() + "/api/v1/" + path))
                .timeout(Duration.ofSeconds(60));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        HttpResponse<InputStream> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        return new Response(
                response.statusCode(),
                new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8)));
    }

    /** A server-sent event. The id is empty if the event has none. */
    public record Event(String id, JsonNode data) {}

    /** A response whose body has not been read yet. */
    public record Response(int status, BufferedReader body) implements AutoCloseable {
        /** Reads the whole body, and closes it. */
        public JsonNode json() throws IOException {
            requireSuccess();
            return JSON.readTree(body);
        }

        /** The status, reason and message of an error response. */
        public String error() throws IOException {
            JsonNode error = JSON.readTree(body).path("error");
            return status + " " + error.path("reason").asString() + " "
                    + error.path("message").asString();
        }

        /** Skips to the next event that has a value at this JSON pointer. */
        public Event nextWith(String pointer) throws IOException {
            requireSuccess();
            String id = "";
            for (String line = body.readLine(); line != null; line = body.readLine()) {
                if (line.startsWith("id: ")) {
                    id = line.substring("id: ".length());
                } else if (line.startsWith("data: ")) {
                    JsonNode data = JSON.readTree(line.substring("data: ".length()));
                    if (!data.at(pointer).isMissingNode()) {
                        return new Event(id, data);
                    }
                    id = "";
                }
            }
            throw new EOFException("the stream ended without " + pointer);
        }

        private void requireSuccess() throws IOException {
            if (status != 200) {
                throw new IOException(error());
            }
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
