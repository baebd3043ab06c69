package dev.store.server.nacos;

import dev.store.server.testing.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/** Reads the metrics of a node. */
final class RawMetrics {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private RawMetrics() {}

    static List<String> of(TestCluster.Node node) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.clientEndpoint() + "/metrics"))
                .build();
        return CLIENT.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body()
                .lines()
                .toList();
    }
}
