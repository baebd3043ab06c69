package dev.store.e2e.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.store.harness.Await;
import dev.store.harness.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A backward-compatibility fixture for data that is written through the protocol adapters: Consul services, nodes and
 * sessions, a Eureka instance and an etcd key. The data is in the format of feature level 5 (a version of the state
 * machine's behavior).
 */
final class AdapterRecords {
    private static final String SESSIONS = "/v1/session/list?ns=adapters";
    private static final List<String> READS = List.of(
            "/v1/health/service/db?ns=adapters",
            "/v1/health/service/cache?ns=adapters",
            SESSIONS,
            "/v1/kv/etcd-key",
            "/eureka/apps/BILLING/billing:1");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path file;
    private final Node node;

    AdapterRecords(Release release, Node node) {
        this.file = release.directory().resolve("adapters.json");
        this.node = node;
    }

    /** Creates the records, and saves the responses that show them. */
    void record() throws IOException {
        send("PUT", "/v1/agent/service/register?ns=adapters", """
                {"Name": "db", "ID": "db/1", "Port": 5432, "Tags": ["primary"], "Weights": {"Passing": 500, "Warning": 7},
                 "Checks": [{"CheckID": "a", "TTL": "8000h", "Status": "passing", "Notes": "first"}, {"CheckID": "b", "TTL": "7000h"}]}""");
        send("PUT", "/v1/catalog/register?ns=adapters", """
                {"Node": "ext", "Address": "127.0.0.5", "NodeMeta": {"rack": "r1"}, "Service": {"Service": "cache", "Port": 6379},
                 "Check": {"CheckID": "disk", "Name": "disk", "Status": "warning"}}""");
        send("PUT", "/v1/session/create?ns=adapters", "{\"Name\": \"leader\", \"Checks\": [\"a\"]}");
        send("POST", "/eureka/apps/BILLING", """
                {"instance": {"instanceId": "billing:1", "hostName": "billing.test", "app": "BILLING", "ipAddr": "127.0.0.6",
                 "status": "UP", "asgName": "billing-v1", "port": {"$": 8080, "@enabled": "true"},
                 "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 30000000}}}""");
        send("POST", "/v3/kv/put", "{\"key\": \"ZXRjZC1rZXk=\", \"value\": \"MQ==\"}");

        JsonObject responses = new JsonObject();
        READS.forEach(path -> responses.add(path, get(path)));
        Files.writeString(file, responses + "\n");
    }

    /** Checks that the responses still have what was saved, and that the session still depends on its check. */
    void check() throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        for (Map.Entry<String, JsonElement> saved :
                JsonParser.parseString(Files.readString(file)).getAsJsonObject().entrySet()) {
            assertThat(JsonCompatibility.missingContent(saved.getValue(), get(saved.getKey())))
                    .as(saved.getKey())
                    .isEmpty();
        }
        send("PUT", "/v1/agent/check/fail/a?ns=adapters", "");
        Await.until(
                Await.TIMEOUT,
                "the invalidation of the session",
                () -> get(SESSIONS).getAsJsonArray().isEmpty());
    }

    private JsonElement get(String path) {
        return JsonParser.parseString(send("GET", path, ""));
    }

    private String send(String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.clientEndpoint() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Accept", "application/json")
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isBetween(200, 204);
        return response.body();
    }
}
