package dev.store.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.server.kernel.json.JsonMappers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/** A client of the HTTP API of Nacos. Paths are those below {@code /nacos/}. */
public record NacosHttp(TestCluster.Node node) {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Sends a form, with headers as pairs of a name and a value. */
    public CompletableFuture<HttpResponse<String>> start(String method, String path, String form, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.nacosPort() + "/nacos/" + path))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, HttpRequest.BodyPublishers.ofString(form));
        return CLIENT.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    public HttpResponse<String> send(String method, String path, String form, String... headers) {
        return start(method, path, form, headers).join();
    }

    /** Returns the body of a response that must have status 200. */
    public String ok(String method, String path) {
        HttpResponse<String> response = send(method, path, "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    public JsonNode json(String method, String path) {
        return JsonMappers.DEFAULT.readTree(ok(method, path));
    }
}
