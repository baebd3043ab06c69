package dev.store.server.crossprotocol;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;

/** A small HTTP client for a test node. */
final class HttpCalls {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String url;

    HttpCalls(String endpoint) {
        url = "http://" + endpoint;
    }

    /** Gets a JSON document; a missing node if the resource does not exist. */
    JsonNode get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = response("GET", path, "");
        return response.statusCode() == 404
                ? MissingNode.getInstance()
                : JSON.readTree(checked(path, response).body());
    }

    void send(String method, String path, String body) throws IOException, InterruptedException {
        var _ = checked(path, response(method, path, body));
    }

    private HttpResponse<String> response(String method, String path, String body)
            throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create(url + path))
                        .header("Accept", "application/json")
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    private static HttpResponse<String> checked(String path, HttpResponse<String> response) throws IOException {
        if (response.statusCode() / 100 != 2) {
            throw new IOException(path + ": " + response.statusCode() + " " + response.body());
        }
        return response;
    }
}
